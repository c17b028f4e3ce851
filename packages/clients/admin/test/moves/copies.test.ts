import { expect, test } from '@jest/globals'
import type { Address } from '../../../client/src/address.ts'
import { Cluster } from '../../../client/src/cluster.ts'
import type { Connection } from '../../../client/src/connection.ts'
import { progressOf } from '../../src/moves/copies.ts'
import type { Session } from '../../src/session.ts'

test('the remaining time is estimated from the difference between the copy rate and the produce rate', async () => {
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
    DescribeLogDirs: (broker) => {
      const partitions = [{ partitionIndex: 0, partitionSize: sizes[broker]!(), isFutureKey: false }]
      return { errorCode: 0, results: [{ errorCode: 0, logDir: '/d', topics: [{ name: 't', partitions }] }] }
    }
  }
  const dial = (address: Address): Promise<Connection> => {
    const request = (api: { readonly name: string }): Promise<object> =>
      Promise.resolve(responses[api.name]!(address.port))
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
  const place = { topic: 't', partition: 0, leader: 1, isr: [1] }
  const to = (broker: number) => ({ ...place, replicas: [broker, 1], adding: [broker], removing: [1] })
  const moves = await progressOf(session as Session, [to(2), to(3), to(4)])
  expect(moves.map(({ copies }) => copies[0])).toEqual([
    { broker: 2, state: 'copying', bytes: 80, totalBytes: 210, bytesPerSecond: 30, secondsLeft: 7 },
    { broker: 3, state: 'copying', bytes: 60, totalBytes: 210, bytesPerSecond: 10, secondsLeft: null },
    { broker: 4, state: 'down', bytes: null, totalBytes: 210, bytesPerSecond: null, secondsLeft: null }
  ])
  expect(moves.map(({ secondsLeft }) => secondsLeft)).toEqual([7, null, null])
})
