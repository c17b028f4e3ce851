import { once } from 'node:events'
import { request as send, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { describe, expect, test } from '@jest/globals'
import { openHttp } from '../../../../../test/support/clients/http.ts'
import { until } from '../../../../../test/support/until.ts'
import { authorizer } from '../../../../broker/kafka-api/test/support/acls.ts'
import { content, eventStream, HttpError, json, type Part, pingRequest } from '../../src/index.ts'
import { route, serve } from '../support/served-node.ts'

const echo = route('POST /echo', async (request) => json(await request.json()))
const tail = route('GET /tail', (request) =>
  eventStream(request, async (emit) => {
    await emit({ id: '1', data: 'a\nevent: b' })
    await once(request.signal, 'abort')
  })
)

test('returns errors as JSON, and logs only internal errors', async () => {
  const { ask, harness } = await serve([route('GET /bug', () => Promise.reject(new Error('broken')))])
  expect((await ask('/none')).json).toEqual({ error_code: 404, message: expect.stringContaining('/console/') })
  expect(JSON.stringify(harness.logger)).not.toContain('request failed')
  expect((await ask('/bug')).json).toEqual({ error_code: 500, message: 'broken' })
  expect(JSON.stringify(harness.logger)).toContain('request failed')
})

test('hides inter-broker routes from clients', async () => {
  const { status, service } = await serve([{ ...route('GET /inner'), access: 'brokers' }])
  expect(await status('/inner')).toBe(404)
  expect((await service.node.self.askBroker(1, { method: 'GET', url: '/inner' })).status).toBe(200)
})

test('responds to the ping of another broker without loading the routes, even before it is ready', async () => {
  const loadRoutes = () => Promise.reject(new Error('the routes were loaded'))
  const { service } = await serve([], { loadRoutes, whyNotServing: () => 'no quorum' })
  expect((await service.node.self.askBroker(1, pingRequest)).status).toBe(200)
})

test('a broker that is not ready serves only the console, and only if the cluster has no users or ACLs', async () => {
  const routes = [route('GET /who'), route('GET /console/api/who')]
  const whyNotServing = () => 'no quorum'
  const open = await serve(routes, { whyNotServing })
  expect([await open.status('/who'), await open.status('/console/api/who')]).toEqual([503, 200])
  const secured = await serve(routes, { whyNotServing, config: { 'authorizer.class.name': authorizer } })
  expect(await secured.ask('/console/api/who')).toMatchObject({
    status: 503,
    text: expect.stringContaining('no quorum')
  })
})

describe('a request body', () => {
  const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels)

  test('is rejected if it is compressed', async () => {
    const { status } = await serve([echo])
    const sent = (encoding: string) => status('/echo', { body: '1', headers: { 'content-encoding': encoding } })
    expect([await sent('gzip'), await sent('Identity')]).toEqual([415, 200])
  })

  test.each([
    ['100 levels', 200, nested(100)],
    ['101 levels', 400, nested(101)],
    ['brackets in a string', 200, JSON.stringify(`"${nested(200)}`)],
    ['invalid JSON', 400, '{'],
    ['a mebibyte', 200, '1'.padEnd(2 ** 20)],
    ['one byte over the limit', 413, '1'.padEnd(2 ** 20 + 1)]
  ])('with %s gets status %d, and its memory is released', async (_, expected, body) => {
    const { status, service } = await serve([echo])
    expect(await status('/echo', { body })).toBe(expected)
    expect(service.node.memory.requests.usedBytes).toBe(0)
  })

  test('is rejected if its values would not fit in memory, although a string of the same size fits', async () => {
    const { status } = await serve([
      route('POST /large', async (request) => json(typeof (await request.json(2 ** 24))))
    ])
    const wide = `[${'{},'.repeat(2 ** 20)}0]`
    expect([await status('/large', { body: wide }), await status('/large', { body: `"${wide}"` })]).toEqual([413, 200])
  })

  test('that is rejected is read to its end before the connection closes, so the client sees the error', async () => {
    const { url } = await serve([echo])
    const request = send(`${url}/echo`, { method: 'POST', headers: { connection: 'close' } })
    request.end(Buffer.alloc(32 * 2 ** 20, ' '))
    const [[response]] = await Promise.all([once(request, 'response'), once(request, 'finish')])
    expect(await text(response as IncomingMessage)).toContain('The body has more than')
  })

  test('gets status 503 if other bodies hold the memory for ten seconds', async () => {
    let isHeld = false
    const hold = route('GET /hold', async ({ memory, signal }) => {
      await memory.take(50 * 2 ** 20)
      isHeld = true
      return json(await once(signal, 'abort'))
    })
    const { url, service, harness } = await serve([hold, echo])
    send(`${url}/hold`)
      .on('error', () => {})
      .end()
    await until('the memory is held', () => isHeld)
    const timers = harness.time.timerCount
    const request = send(`${url}/echo`, { method: 'POST', headers: { connection: 'close' } })
    request.end(Buffer.alloc(32 * 2 ** 20, ' '))
    await until('the body waits', () => harness.time.timerCount === timers + 2)
    harness.time.advance(10_000)
    const [[response]] = await Promise.all([once(request, 'response'), once(request, 'finish')])
    expect(await text(response as IncomingMessage)).toContain('exhausted the memory budget')
    expect([(response as IncomingMessage).statusCode, service.node.memory.requests.usedBytes]).toEqual([503, 0])
  })

  test('must arrive within ten seconds', async () => {
    const { url, service, harness } = await serve([echo])
    const request = send(`${url}/echo`, { method: 'POST' }).on('error', () => {})
    request.write('[1,')
    await until('the body has begun', () => service.node.memory.requests.usedBytes === 3)
    harness.time.advance(10_000)
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    expect([response.statusCode, service.node.memory.requests.usedBytes]).toEqual([408, 0])
  })
})

describe('a stream', () => {
  test("sends comments while it is idle, and sends a `bye` event before the node's components close", async () => {
    const { url, service, harness, status } = await serve([tail])
    const part: Part<string[]> = { open: () => [], close: (state) => void state.push('closed') }
    const state = service.node.part(part)
    const response = await openHttp(`${url}/tail`)
    harness.time.advance(15_000)
    await service.close()
    expect(await text(response)).toMatch(/^id: 1\ndata: a\ndata: event: b\n\n:\n\nretry: \d+\nevent: bye\n/)
    expect([state, await status('/tail')]).toEqual([['closed'], 503])
  })

  test('reports a failure as an event', async () => {
    const failing = () => Promise.reject(new HttpError(404, 'Gone.'))
    const { ask } = await serve([route('GET /tail', (request) => eventStream(request, failing))])
    expect((await ask('/tail')).text).toBe('event: error\ndata: {"error_code":404,"message":"Gone."}\n\n')
  })

  test('is rejected at the stream limit until another stream ends', async () => {
    const { url, ask, status } = await serve([tail])
    const [first] = await Promise.all([openHttp(`${url}/tail`), openHttp(`${url}/tail`)])
    expect(await ask('/tail')).toMatchObject({ status: 503, headers: { 'retry-after': '1' } })
    first.destroy()
    await until('a stream slot is free', async () => (await status('/tail', { method: 'HEAD' })) === 200)
  })

  test('waits for a stalled client and counts the unsent data toward memory usage', async () => {
    const chunk = Buffer.alloc(32 * 2 ** 20)
    let isWritten = false
    const large = content('text/plain', async ({ write }) => {
      await write(chunk)
      isWritten = true
    })
    const { url, service } = await serve([route('GET /large', () => large)])
    const response = await openHttp(`${url}/large`)
    const { answers } = service.node.memory
    expect([isWritten, answers.usedBytes]).toEqual([false, chunk.length])
    response.destroy()
    await until('the memory is free', () => isWritten && answers.usedBytes === 0)
  })
})
