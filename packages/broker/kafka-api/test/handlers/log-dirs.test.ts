import { describe, expect, test } from '@jest/globals'
import { Offset, PartitionIndex } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { AlterReplicaLogDirsApi } from '@gregor/protocol/messages/alter-replica-log-dirs'
import { DescribeLogDirsApi } from '@gregor/protocol/messages/describe-log-dirs'
import { Harness } from '../support/harness.ts'

function log(topic: string, partition: number, sizeBytes: number) {
  const identity = { topic, partition: PartitionIndex(partition) }
  return { identity, sizeBytes, highWatermark: Offset(3), logEndOffset: Offset(5), hasMissingRecords: topic === 'x' }
}

const nothing = {
  failure: undefined,
  freeBytes: Infinity,
  usedBytes: Infinity,
  totalBytes: Infinity,
  isShort: false,
  logs: [],
  futures: [],
  isCordoned: false
}

describe('DescribeLogDirs', () => {
  function harness(): Harness {
    const made = new Harness()
    made.logDirs = [
      {
        path: '/a',
        failure: undefined,
        freeBytes: 1000,
        usedBytes: 1850,
        totalBytes: 3000,
        isShort: true,
        logs: [log('orders', 0, 10), log('orders', 2, 30), log('x', 0, 5)],
        futures: [],
        isCordoned: false
      },
      { ...nothing, path: '/b', failure: new Error('EIO'), freeBytes: undefined, totalBytes: undefined },
      {
        ...nothing,
        path: '/c',
        futures: [{ identity: { topic: 'orders', partition: PartitionIndex(2) }, sizeBytes: 12, offsetLag: 3 }],
        isCordoned: true
      }
    ]
    return made
  }

  test('returns the contents of each log dir, and marks offline log dirs', async () => {
    const { errorCode, results } = await harness().call(DescribeLogDirsApi, 5, { topics: null })
    expect(errorCode).toBe(ErrorCode.NONE)
    const partition = { offsetLag: 0, isFutureKey: false }
    expect(results).toMatchObject([
      {
        errorCode: ErrorCode.NONE,
        logDir: '/a',
        topics: [
          {
            name: 'orders',
            partitions: [
              { ...partition, partitionIndex: 0, partitionSize: 10 },
              { ...partition, partitionIndex: 2, partitionSize: 30 }
            ]
          },
          { name: 'x', partitions: [{ ...partition, partitionIndex: 0, partitionSize: 5 }] }
        ],
        totalBytes: 3000,
        usableBytes: 1000,
        usedBytes: -1,
        isCordoned: false
      },
      { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: '/b', topics: [], usableBytes: -1 },
      {
        errorCode: ErrorCode.NONE,
        logDir: '/c',
        topics: [
          { name: 'orders', partitions: [{ partitionIndex: 2, partitionSize: 12, offsetLag: 3, isFutureKey: true }] }
        ],
        usableBytes: -1,
        isCordoned: true
      }
    ])
  })

  test.each([
    { includeProblems: true, short: ['/a'], damaged: ['x'] },
    { includeProblems: false, short: [], damaged: [] }
  ])(
    'marks full log dirs and missing records only on request ($includeProblems)',
    async ({ includeProblems, short, damaged }) => {
      const { results } = await harness().call(DescribeLogDirsApi, 5, { topics: null, includeProblems })
      expect(results.filter(({ isShort }) => isShort).map(({ logDir }) => logDir)).toEqual(short)
      const topics = results.flatMap((dir) => dir.topics)
      expect(
        topics.filter(({ partitions }) => partitions.some((one) => one.hasMissingRecords)).map(({ name }) => name)
      ).toEqual(damaged)
    }
  )

  test('omits partitions that were not requested', async () => {
    const requested = { topics: [{ topic: 'orders', partitions: [2, 9] }] }
    const { results } = await harness().call(DescribeLogDirsApi, 4, requested)
    expect(results.map(({ topics }) => topics.map(({ name, partitions }) => [name, partitions.length]))).toEqual([
      [['orders', 1]],
      [],
      [['orders', 1]]
    ])
    const none = await harness().call(DescribeLogDirsApi, 1, { topics: [] })
    expect(none.results.map(({ topics }) => topics)).toEqual([[], [], []])
  })
})

describe('AlterReplicaLogDirs', () => {
  test('uses the last log dir if the request lists a replica several times', async () => {
    const harness = new Harness()
    harness.cluster.addTopic({ name: 'orders', leaders: [1, 1, 1] })
    harness.moveAnswers.set('orders-1', ErrorCode.REPLICA_NOT_AVAILABLE)
    const topics = (name: string, ...partitions: number[]) => [{ name, partitions }]
    const request = {
      dirs: [
        { path: '/a', topics: topics('orders', 0, 1, 7) },
        { path: '/b', topics: [...topics('orders', 1, 2), ...topics('unknown', 0)] },
        { path: '/x', topics: topics('unknown', 1) }
      ]
    }
    for (const version of [1, 2]) {
      harness.moves.length = 0
      const { results } = await harness.call(AlterReplicaLogDirsApi, version, request)
      expect(results).toEqual([
        {
          topicName: 'orders',
          partitions: [
            { partitionIndex: 0, errorCode: ErrorCode.NONE },
            { partitionIndex: 1, errorCode: ErrorCode.REPLICA_NOT_AVAILABLE },
            { partitionIndex: 7, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
            { partitionIndex: 2, errorCode: ErrorCode.NONE }
          ]
        },
        {
          topicName: 'unknown',
          partitions: [
            { partitionIndex: 0, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
            { partitionIndex: 1, errorCode: ErrorCode.LOG_DIR_NOT_FOUND }
          ]
        }
      ])
      expect(harness.moves).toEqual(['orders-0 /a', 'orders-1 /b', 'orders-2 /b'])
    }
  })
})
