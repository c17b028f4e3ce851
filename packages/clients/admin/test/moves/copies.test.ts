import { expect, test } from '@jest/globals'
import type { Address } from '../../../client/src/address.ts'
import { Cluster } from '../../../client/src/cluster.ts'
import type { Connection } from '../../../client/src/connection.ts'
import { progressOf } from '../../src/moves/copies.ts'
import type { Session } from '../../src/session.ts'

/** Every broker and topic has the given configs. Brokers 1 and 6 are in one site, and the others are in another. */
function progress(
  configs: Readonly<Record<string, string>> = {},
  {
    errorCode = 0,
    replicas = [1],
    isr = [1],
    removing = [1],
    mayRead = true,
    isCapped = true,
    sent = new Set<string>()
  } = {}
) {
  let seconds = 0
  // Broker 1 is the leader, and its log grows by 10 bytes per second. Broker 2 copies 30 bytes per second, broker 3
  // copies 10, and broker 4 is down.
  const sizes: Readonly<Record<number, () => number>> = {
    1: () => 200 + 10 * seconds,
    2: () => 50 + 30 * seconds,
    3: () => 50 + 10 * seconds
  }
  const responses: Readonly<Record<string, (broker: number) => object>> = {
    Metadata: () => ({
      brokers: [1, 2, 3].map((nodeId) => ({ nodeId, host: 'h', port: nodeId, rack: null })),
      topics: []
    }),
    DescribeCluster: () => ({
      errorCode: 0,
      brokers: [1, 2, 3, 4, 5, 6, 7].map((brokerId) => ({ brokerId, rack: [1, 6].includes(brokerId) ? 'a' : 'b' })),
      clusterAuthorizedOperations: (1 << 8) | (mayRead ? 1 << 10 : 0)
    }),
    DescribeConfigs: () => ({
      results: [
        { errorCode, errorMessage: null, configs: Object.entries(configs).map(([name, value]) => ({ name, value })) }
      ]
    }),
    DescribeLogDirs: (broker) => {
      const partitions = [{ partitionIndex: 0, partitionSize: sizes[broker]!(), isFutureKey: false }]
      return { errorCode: 0, results: [{ errorCode: 0, logDir: '/d', topics: [{ name: 't', partitions }] }] }
    }
  }
  const dial = (address: Address): Promise<Connection> => {
    const request = (api: { readonly name: string }): Promise<object> => {
      sent.add(api.name)
      return Promise.resolve(responses[api.name]!(address.port))
    }
    return Promise.resolve({ address, served: new Map(), open: true, request, close() {} } as unknown as Connection)
  }
  const session: Partial<Session> = {
    cluster: new Cluster({ bootstrap: [{ host: 'h', port: 1 }], dial }),
    clock: { wallMs: () => 0, monotonicMs: () => seconds * 1000 },
    pause: (delayMs) => {
      seconds += delayMs / 1000
      return Promise.resolve()
    }
  }
  const place = { topic: 't', partition: 0, leader: 1, isr }
  const to = (broker: number) => ({ ...place, replicas: [broker, ...replicas], adding: [broker], removing })
  return progressOf(session as Session, [to(2), to(3), to(4)], { isCapped: () => isCapped })
}

test('the remaining time is estimated from the difference between the copy rate and the produce rate', async () => {
  const moves = await progress()
  expect(moves.map(({ copies }) => copies[0])).toEqual([
    { broker: 2, state: 'copying', bytes: 80, totalBytes: 210, bytesPerSecond: 30, secondsLeft: 7 },
    { broker: 3, state: 'copying', bytes: 60, totalBytes: 210, bytesPerSecond: 10, secondsLeft: null },
    { broker: 4, state: 'down', bytes: null, totalBytes: 210, bytesPerSecond: null, secondsLeft: null }
  ])
  expect(moves.map(({ secondsLeft }) => secondsLeft)).toEqual([7, null, null])
})

const catchUp = { 'replica.catchup.max.bytes.per.second': '2' }

test.each<[Record<string, string>, number, number]>([
  [catchUp, 12, 65],
  [{ 'replica.catchup.max.bytes.per.second': '9223372036854775807' }, 30, 7],
  [{ 'leader.replication.throttled.rate': '15', 'leader.replication.throttled.replicas': '0:1' }, 15, 26],
  [{ 'follower.replication.throttled.rate': '15', 'follower.replication.throttled.replicas': '*' }, 15, 26],
  [{ 'follower.replication.throttled.rate': '15', 'follower.replication.throttled.replicas': '0:3' }, 30, 7]
])('the copy rate is capped at the throttles that apply: %j', async (configs, bytesPerSecond, secondsLeft) => {
  expect((await progress(configs))[0]!.copies[0]).toMatchObject({ bytesPerSecond, secondsLeft })
})

test('the catch-up limit is ignored if the partition rejects writes, or if the user may not read the limit', async () => {
  expect((await progress({ ...catchUp, 'min.insync.replicas': '2' }, { replicas: [1, 5] }))[0]!.secondsLeft).toBe(7)
  expect((await progress(catchUp, { errorCode: 31 }))[0]!.secondsLeft).toBe(7)
})

test.each([
  [[1, 5], 65],
  [[1, 6], 7]
])('the catch-up limit applies only if the ISR meets min.insync.racks: %j', async (isr, secondsLeft) => {
  const configs = { ...catchUp, 'min.insync.replicas': '2', 'min.insync.racks': '2' }
  expect((await progress(configs, { replicas: [1, 5, 6, 7], isr, removing: [7] }))[0]!.secondsLeft).toBe(secondsLeft)
})

test.each([{ mayRead: false }, { isCapped: false }])('no configs are requested with %j', async (options) => {
  const sent = new Set<string>()
  expect((await progress(catchUp, { ...options, sent }))[0]!.secondsLeft).toBe(7)
  expect(sent).not.toContain('DescribeConfigs')
})
