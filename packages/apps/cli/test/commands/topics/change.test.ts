import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { DeleteRecordsRequest, DeleteRecordsResponse } from '@gregor/protocol/messages/delete-records'
import type { Session } from '@gregor/admin'
import { type Address, Cluster, type Connection } from '@gregor/client'
import { trim as trimTopic } from '../../../src/commands/topics/change.ts'

/** The number of records in each partition of the topic `orders`, and the partition's leader. */
const partitions = [
  { leader: 1, end: 10 },
  { leader: 2, end: 20 },
  { leader: 1, end: 30 }
]

/** Two fake brokers that record the delete requests they receive. */
function fakeCluster() {
  const asked: Record<number, [partition: number, offset: number][]> = { 1: [], 2: [] }
  const metadata = {
    brokers: [1, 2].map((nodeId) => ({ nodeId, host: 'broker', port: nodeId, rack: null })),
    topics: [
      {
        name: 'orders',
        errorCode: 0,
        partitions: partitions.map(({ leader }, partitionIndex) => ({ partitionIndex, leaderId: leader, errorCode: 0 }))
      }
    ]
  }
  const deleteRecords = (broker: number, { topics }: DeleteRecordsRequest): DeleteRecordsResponse => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions: wanted }) => ({
      name,
      partitions: wanted.map(({ partitionIndex, offset }) => {
        asked[broker]!.push([partitionIndex, offset])
        const { end } = partitions[partitionIndex]!
        if (offset > end) return { partitionIndex, lowWatermark: -1, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }
        return { partitionIndex, lowWatermark: offset === -1 ? end : offset, errorCode: 0 }
      })
    }))
  })
  const dial = (address: Address): Promise<Connection> => {
    const request = (api: { readonly name: string }, message: unknown): Promise<unknown> =>
      Promise.resolve(
        api.name === 'DeleteRecords' ? deleteRecords(address.port, message as DeleteRecordsRequest) : metadata
      )
    const connection = { address, served: new Map(), features: {}, open: true, request, close() {} }
    return Promise.resolve(connection as unknown as Connection)
  }
  const cluster = new Cluster({ bootstrap: [{ host: 'broker', port: 1 }], dial })
  const trim = (options: { before: number | 'latest'; partition?: number }) =>
    trimTopic({ cluster } as Session, 'orders', options)
  return { asked, trim }
}

describe('gregor topics trim', () => {
  test("deletes all records by sending a request to each partition's leader", async () => {
    const { asked, trim } = fakeCluster()
    expect(await trim({ before: 'latest' })).toEqual({
      json: {
        topic: 'orders',
        partitions: [
          { partition: 0, start: 10 },
          { partition: 1, start: 20 },
          { partition: 2, start: 30 }
        ]
      },
      text: expect.stringMatching(/^PARTITION +BEGINS AT\n +0 +10\n +1 +20\n +2 +30/)
    })
    expect(asked).toEqual({
      1: [
        [0, -1],
        [2, -1]
      ],
      2: [[1, -1]]
    })
  })

  test('deletes the records of one partition up to a given offset', async () => {
    const { asked, trim } = fakeCluster()
    const { json } = await trim({ before: 7, partition: 1 })
    expect(json).toEqual({ topic: 'orders', partitions: [{ partition: 1, start: 7 }] })
    expect(asked).toEqual({ 1: [], 2: [[1, 7]] })
  })

  test('reports invalid partitions and offsets', async () => {
    const { asked, trim } = fakeCluster()
    await expect(trim({ before: 7 })).rejects.toThrow('offsets differ between partitions: choose one partition')
    await expect(trim({ before: 7, partition: 3 })).rejects.toThrow(
      'topic orders has no partition 3; valid partitions are 0 to 2'
    )
    expect(asked).toEqual({ 1: [], 2: [] })
    await expect(trim({ before: 11, partition: 0 })).rejects.toThrow(
      /^orders-0 was not trimmed: .*\(OFFSET_OUT_OF_RANGE\)$/
    )
  })
})
