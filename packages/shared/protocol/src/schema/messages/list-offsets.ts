import { api, array, int16, int32, int64, int8, string, struct } from '../schema.ts'

/**
 * Finds offsets by timestamp. The special timestamps are -1 for the log end, -2 for the log start, -3 for the largest
 * timestamp (KIP-734), -4 for the local log start (KIP-405), -5 for the latest tiered offset (KIP-1005), and -6 for the
 * earliest offset pending upload (KIP-1023).
 */
export const listOffsets = api({
  key: 2,
  name: 'ListOffsets',
  versions: '1-11',
  flexible: '6+',
  request: [
    int32('replicaId', '0+'),
    int8('isolationLevel', '2+'),
    array(
      'topics',
      '0+',
      struct('ListOffsetsTopic', [
        string('name', '0+'),
        array(
          'partitions',
          '0+',
          struct('ListOffsetsPartition', [
            int32('partitionIndex', '0+'),
            int32('currentLeaderEpoch', '4+', { default: -1, ignorable: true }),
            int64('timestamp', '0+')
          ])
        )
      ])
    ),
    int32('timeoutMs', '10+', { ignorable: true })
  ],
  response: [
    int32('throttleTimeMs', '2+', { ignorable: true }),
    array(
      'topics',
      '0+',
      struct('ListOffsetsTopicResponse', [
        string('name', '0+'),
        array(
          'partitions',
          '0+',
          struct('ListOffsetsPartitionResponse', [
            int32('partitionIndex', '0+'),
            int16('errorCode', '0+'),
            int64('timestamp', '1+', { default: -1 }),
            int64('offset', '1+', { default: -1 }),
            int32('leaderEpoch', '4+', { default: -1 })
          ])
        )
      ])
    )
  ]
})
