import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { describe, expect, test } from '@jest/globals'
import type { SaslSettings } from '@gregor/config'
import { kinds, recoveryRecords } from '@gregor/metadata'
import { saltPassword, scramKeys } from '@gregor/protocol'
import { openHttp } from '../../../../../test/support/clients/http.ts'
import { until } from '../../../../../test/support/until.ts'
import { Passwords } from '../../src/access/passwords.ts'
import { eventStream, type Route } from '../../src/index.ts'
import { route, serve } from '../support/served-node.ts'

const scram = 'SCRAM-SHA-256'
const sasl: SaslSettings = {
  mechanisms: [
    { name: 'PLAIN', accounts: new Map([['bob', 'b:ö']]), lifetimeMs: 0, own: undefined },
    { name: scram, accounts: new Map(), lifetimeMs: 0, own: undefined }
  ],
  failureDelayMs: 0,
  frameBytesMax: 0
}
const endless: Route['handle'] = (request) =>
  eventStream(request, async () => void (await once(request.signal, 'abort')))
const routes = [
  route('GET /who'),
  route('GET /console/api/who'),
  route('GET /tail', endless),
  route('POST /console/api/tail', endless)
]
const ofConsole = { 'x-gregor-console': '1' }

async function start(failureDelayMs = 0) {
  const node = await serve(routes, { sasl: { ...sasl, failureDelayMs } })
  const setPassword = async (password: string): Promise<void> => {
    const salted = { salt: Buffer.from('salt'), iterations: 4096 }
    const keys = scramKeys(scram, await saltPassword(scram, password, salted))
    node.harness.cluster.replay([kinds.scramCredentials.record('alice', scram, { ...salted, ...keys })])
  }
  await setPassword('a')
  const login = await node.ask('/console/api/session', { json: { user: 'alice', password: 'a' }, headers: ofConsole })
  const [setCookie = ''] = login.headers['set-cookie']!
  const cookie = setCookie.split(';')[0]!
  const statusWith = (shown: string) => node.status('/console/api/who', { headers: { cookie: `a=b; ${shown}` } })
  const logIn = async (user = 'alice', password = 'a'): Promise<string> => {
    const { headers } = await node.ask('/console/api/session', { json: { user, password }, headers: ofConsole })
    return headers['set-cookie']![0]!.split(';')[0]!
  }
  const logOut = (shown: string) =>
    node.ask('/console/api/session', { method: 'DELETE', headers: { ...ofConsole, cookie: shown } })
  const tail = (shown: string) =>
    openHttp(`${node.url}/console/api/tail`, { method: 'POST', headers: { ...ofConsole, cookie: shown } })
  return { ...node, logIn, logOut, tail, setPassword, setCookie, cookie, statusWith }
}

test.each([
  [{}, false],
  [{ 'x-forwarded-proto': 'http' }, false],
  [{ 'x-forwarded-proto': 'https' }, true],
  [{ forwarded: 'for=10.0.0.1;proto=https' }, true]
])('with %j, the Secure attribute of the session cookie is %s', async (given, isSecure) => {
  const { ask } = await start()
  const headers = { ...ofConsole, ...given }
  const login = await ask('/console/api/session', { json: { user: 'alice', password: 'a' }, headers })
  const logout = await ask('/console/api/session', { method: 'DELETE', headers })
  const cookies = [login, logout].map((response) => response.headers['set-cookie']![0]!)
  expect(cookies.map((cookie) => cookie.endsWith('; Secure'))).toEqual([isSecure, isSecure])
})

test('treats every client as anonymous if no listener requires a login', async () => {
  const { ask } = await serve(routes)
  expect((await ask('/who', { user: 'admin:x' })).json).toBe('User:ANONYMOUS')
})

test('SCRAM and PLAIN users log in with Basic authentication, and other clients get a challenge', async () => {
  const { ask } = await start()
  expect((await ask('/who', { user: 'alice:a' })).json).toBe('User:alice')
  expect((await ask('/who', { user: 'bob:b:ö' })).json).toBe('User:bob')
  expect(await ask('/who')).toMatchObject({
    status: 401,
    headers: { 'www-authenticate': expect.stringMatching(/^Basic/) }
  })
  expect((await ask('/console/api/who')).headers['www-authenticate']).toBeUndefined()
  expect((await ask('/console/api/session')).json).toMatchObject({ principal: null, canLogIn: true })
})

test.each(['alice:b', 'bob:', 'carol:a', ':'])(
  '%s is audited, gets a delayed response, and reveals nothing about users',
  async (user) => {
    const { ask, harness } = await start(100)
    const timers = harness.time.timerCount
    const response = ask('/who', { user })
    await until('it waits', () => harness.time.timerCount > timers)
    harness.time.advance(100)
    expect((await response).json).toEqual({ error_code: 40_101, message: 'The user name or the password is wrong.' })
    expect(JSON.stringify(harness.logger)).toContain('could not log in over HTTP')
  }
)

test('the cookie is valid for eight hours, works only for the console, and cannot be modified', async () => {
  const { status, statusWith, cookie, setCookie, harness } = await start()
  expect(setCookie).toMatch(/; HttpOnly; SameSite=Strict; Path=\/$/)
  expect(await status('/who', { headers: { cookie } })).toBe(401)
  expect(await statusWith(cookie.replace(/=[^.]+/, `=${btoa('bob')}`))).toBe(401)
  expect(await statusWith(cookie.replace('.', '.9'))).toBe(401)
  harness.time.advance(8 * 3_600_000 - 1)
  expect(await statusWith(cookie)).toBe(200)
  harness.time.advance(1)
  expect(await statusWith(cookie)).toBe(401)
})

test('logging out removes the cookie', async () => {
  const { ask, cookie } = await start()
  expect(await ask('/console/api/session', { method: 'DELETE', headers: { ...ofConsole, cookie } })).toMatchObject({
    json: { principal: null },
    headers: { 'set-cookie': [expect.stringContaining('=; Max-Age=0')] }
  })
})

describe.each([
  ['that the cluster stores', true],
  ['that one broker keeps, because no controller responds', false]
])('a session %s', (_, isReachable) => {
  test.each([
    ['alice', 'a'],
    ['bob', 'b:ö']
  ])('ends with its streams when %s logs out, and other sessions continue', async (user, password) => {
    const { logIn, logOut, statusWith, tail, quorum } = await start()
    quorum.isReachable = isReachable
    const [ended, other] = [await logIn(user, password), await logIn(user, password)]
    const [endedStream, otherStream] = [await tail(ended), await tail(other)]
    expect([(await logOut(ended)).status, (await logOut(ended)).status]).toEqual([200, 200])
    expect(await text(endedStream)).toBe('')
    expect([await statusWith(ended), await statusWith(other), otherStream.complete]).toEqual([401, 200, false])
  })

  test('stays ended if the old password returns after the logout', async () => {
    const { logIn, logOut, statusWith, setPassword, quorum } = await start()
    quorum.isReachable = isReachable
    const cookie = await logIn()
    await setPassword('b')
    await logOut(cookie)
    await setPassword('a')
    expect(await statusWith(cookie)).toBe(401)
  })
})

test('a broker that is cut off from the quorum refuses the sessions of the cluster, and cannot end them', async () => {
  const { cookie, logOut, statusWith, tail, quorum, harness } = await start()
  const stream = await tail(cookie)
  quorum.isReachable = false
  harness.time.advance(1000)
  expect(await text(stream)).toBe('')
  expect(await statusWith(cookie)).toBe(401)
  const { status, headers, json } = await logOut(cookie)
  expect([status, headers['set-cookie']]).toEqual([503, undefined])
  expect(json).toMatchObject({ message: expect.stringContaining('The session may still be open') })
  quorum.isReachable = true
  expect(await statusWith(cookie)).toBe(200)
})

test.each([
  ['another broker', '2'],
  ['0.3.0', '1900000000000']
])('a cookie of %s is refused, and a logout does not claim to end its session', async (_, keeper) => {
  const { cookie, logOut, statusWith } = await start()
  const foreign = cookie.replace('.cluster.', `.${keeper}.`)
  expect([await statusWith(foreign), (await logOut(foreign)).status]).toEqual([401, 409])
})

test('a quorum recovery ends all sessions, because it may have lost a logout', async () => {
  const { cookie, statusWith, harness } = await start()
  harness.cluster.replay(recoveryRecords(harness.ports.metadata.image, 100, 0))
  expect(await statusWith(cookie)).toBe(401)
})

test("changing a password invalidates the old password and the user's cookies and streams", async () => {
  const { url, status, statusWith, cookie, setPassword, harness } = await start()
  const stream = await openHttp(`${url}/tail`, { user: 'alice:a' })
  await setPassword('new')
  expect([await statusWith(cookie), await status('/who', { user: 'alice:a' })]).toEqual([401, 401])
  harness.time.advance(1000)
  expect(await text(stream)).toBe('')
})

test('a flood of wrong passwords is throttled, but known passwords and other addresses are not affected', async () => {
  const { harness } = await start()
  const passwords = new Passwords(harness.listen().inside().scramUsers, harness.ports.random)
  const listener = { name: 'A', address: '', clientAuth: undefined, sasl }
  const check = (user: string, password: string, address = 'one') =>
    passwords.listenerOf([listener], { user, password, address })
  await check('alice', 'a')
  const wrong = Array.from({ length: 17 }, (_, index) => check('alice', String(index)))
  const permission = Promise.all([check('alice', 'a'), check('bob', 'b:ö', 'other')])
  await expect(wrong.pop()).rejects.toMatchObject({ status: 429 })
  expect(await permission).toEqual([listener, listener])
  expect(new Set(await Promise.all(wrong))).toEqual(new Set([undefined]))
})
