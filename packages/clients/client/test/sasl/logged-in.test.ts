import { setImmediate as settled } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import type { Connection } from '../../src/connection.ts'
import { loggedIn } from '../../src/sasl/logged-in.ts'

async function setUp() {
  const time = new ManualTime()
  const events: unknown[] = []
  const logins: { resolve(lifetimeMs: number): void; reject(error: Error): void }[] = []
  const plain = {
    request: async (_: unknown, name: unknown) => events.push(name),
    close: () => events.push('close')
  } as unknown as Connection
  const connecting = loggedIn(plain, time, () => {
    events.push('login')
    return new Promise((resolve, reject) => logins.push({ resolve, reject }))
  })
  logins[0]!.resolve(1000)
  const connection = await connecting
  return { time, events, logins, send: (name: string) => connection.request(MetadataApi, name as never) }
}

test('logs in again before the session expires, and keeps the order of the requests that waited', async () => {
  const { time, events, logins, send } = await setUp()
  time.advance(849)
  await send('early')
  time.advance(1)
  const waiting = [send('first'), send('second')]
  await settled()
  expect(events).toEqual(['login', 'early', 'login'])
  logins[1]!.resolve(1000)
  await Promise.all([...waiting, Promise.resolve().then(() => send('third'))])
  await send('fourth')
  expect(events.slice(3)).toEqual(['first', 'second', 'third', 'fourth'])
})

test('closes the connection if re-authentication fails', async () => {
  const { time, events, logins, send } = await setUp()
  time.advance(5000)
  const waiting = send('never')
  logins[1]!.reject(new Error('the password has changed'))
  await expect(waiting).rejects.toThrow('the password has changed')
  expect(events).toEqual(['login', 'login', 'close'])
})
