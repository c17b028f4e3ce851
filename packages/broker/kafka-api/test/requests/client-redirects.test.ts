import { ApiKey } from '@gregor/protocol'
import type { Isolation } from '@gregor/replication'
import { expect, test } from '@jest/globals'
import { ClientRedirects } from '../../src/requests/client-redirects.ts'
import { brokerConnection, CloseConnection } from '../../src/requests/request-context.ts'

/**
 * Simulates a client that sends these requests every 100 ms for a minute. If it is disconnected, it reconnects
 * immediately. Returns the times at which its connections were closed.
 */
function closingTimes(isolation: Isolation | undefined, apiKeys: readonly number[]): number[] {
  let nowMs = 0
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs }
  const redirects = new ClientRedirects({ replicas: { isolation: () => isolation }, clock })
  const times: number[] = []
  for (let connection = { ...brokerConnection }; nowMs < 60_000; nowMs += 100) {
    try {
      for (const apiKey of apiKeys) redirects.check({ apiKey, clientId: 'app' }, connection)
    } catch (error) {
      if (!(error instanceof CloseConnection)) throw error
      times.push(nowMs)
      connection = { ...brokerConnection }
    }
  }
  return times
}

test('a broker closes no connections unless it is isolated', () => {
  expect(closingTimes(undefined, [ApiKey.Produce, ApiKey.Metadata])).toEqual([])
})

test.each([ApiKey.Produce, ApiKey.Fetch, ApiKey.ShareFetch])(
  'an isolated broker closes connections that send requests with API key %i, at increasing intervals',
  (apiKey) => {
    expect(closingTimes('alone', [apiKey])).toEqual([500, 1_200, 2_600, 5_400, 11_000, 22_200, 44_600])
  }
)

test('the last remaining broker does not close connections from admin tools', () => {
  expect(closingTimes('alone', [ApiKey.Metadata, ApiKey.DescribeQuorum])).toEqual([])
})

test("an isolated broker closes a producer's connection as soon as the producer requests metadata", () => {
  expect(closingTimes('cut-off', [ApiKey.Produce, ApiKey.Metadata]).slice(0, 3)).toEqual([0, 100, 200])
})

test("after a producer requests metadata, an isolated broker rejects only that client's connections for 1.5 s", () => {
  let nowMs = 0
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs }
  const redirects = new ClientRedirects({ replicas: { isolation: () => 'cut-off' }, clock })
  const connect = (clientId: string) => () =>
    redirects.check({ apiKey: ApiKey.ApiVersions, clientId }, { ...brokerConnection })
  redirects.check({ apiKey: ApiKey.Produce, clientId: 'app' }, brokerConnection)
  expect(() => redirects.check({ apiKey: ApiKey.Metadata, clientId: 'app' }, brokerConnection)).toThrow(CloseConnection)
  nowMs = 1_499
  expect(connect('app')).toThrow(CloseConnection)
  expect(connect('admin')).not.toThrow()
  nowMs = 1_500
  expect(connect('app')).not.toThrow()
})
