import { api, array, bool, FIRST_OWN_TAG, int16, int32, int64, string, struct } from '../schema.ts'

/** Describes a broker's log directories and their replicas. Version 5 reports cordoned directories (KIP-1066). */
export const describeLogDirs = api({
  key: 35,
  name: 'DescribeLogDirs',
  versions: '1-5',
  flexible: '2+',
  request: [
    array(
      'topics',
      '0+',
      struct('DescribableLogDirTopic', [string('topic', '0+'), array('partitions', '0+', 'int32')]),
      { nullable: '0+' }
    ),
    // Requests `isShort` and `hasMissingRecords`. Without it, the response has only the fields that Kafka sends.
    bool('includeProblems', '4+', { tag: FIRST_OWN_TAG, default: false, ignorable: true })
  ],
  response: [
    int32('throttleTimeMs', '0+'),
    int16('errorCode', '3+', { ignorable: true }),
    array(
      'results',
      '0+',
      struct('DescribeLogDirsResult', [
        int16('errorCode', '0+'),
        string('logDir', '0+'),
        array(
          'topics',
          '0+',
          struct('DescribeLogDirsTopic', [
            string('name', '0+'),
            array(
              'partitions',
              '0+',
              struct('DescribeLogDirsPartition', [
                int32('partitionIndex', '0+'),
                int64('partitionSize', '0+'),
                int64('offsetLag', '0+'),
                bool('isFutureKey', '0+'),
                bool('hasMissingRecords', '4+', { tag: FIRST_OWN_TAG, default: false, ignorable: true })
              ])
            )
          ])
        ),
        int64('totalBytes', '4+', { default: -1, ignorable: true }),
        int64('usableBytes', '4+', { default: -1, ignorable: true }),
        bool('isCordoned', '5+', { default: false, ignorable: true }),
        // Only brokers receive this field. Unlike totalBytes minus usableBytes, it does not count the blocks that the
        // file system reserves.
        int64('usedBytes', '4+', { tag: FIRST_OWN_TAG, default: -1, ignorable: true }),
        bool('isShort', '4+', { tag: FIRST_OWN_TAG + 1, default: false, ignorable: true })
      ])
    )
  ]
})
