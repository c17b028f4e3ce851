import { api, array, bool, FIRST_OWN_TAG, int16, int32, int64, int8, string, struct } from '../schema.ts'

/** Writes transaction end markers to partitions. It is sent by coordinators and by tools that abort transactions. */
export const writeTxnMarkers = api({
  key: 27,
  name: 'WriteTxnMarkers',
  versions: '1-2',
  flexible: '1+',
  request: [
    array(
      'markers',
      '0+',
      struct('WritableTxnMarker', [
        int64('producerId', '0+'),
        int16('producerEpoch', '0+'),
        bool('transactionResult', '0+'),
        array(
          'topics',
          '0+',
          struct('WritableTxnMarkerTopic', [string('name', '0+'), array('partitionIndexes', '0+', 'int32')])
        ),
        int32('coordinatorEpoch', '0+'),
        int8('transactionVersion', '2+', { default: 0, ignorable: true }),
        // When the coordinator decided the outcome. It becomes the marker's timestamp in every partition, which lets a
        // restore from tiered storage recognize the parts of one transaction.
        int64('decidedMs', '1+', { tag: FIRST_OWN_TAG, default: -1, ignorable: true })
      ])
    )
  ],
  response: [
    array(
      'markers',
      '0+',
      struct('WritableTxnMarkerResult', [
        int64('producerId', '0+'),
        array(
          'topics',
          '0+',
          struct('WritableTxnMarkerTopicResult', [
            string('name', '0+'),
            array(
              'partitions',
              '0+',
              struct('WritableTxnMarkerPartitionResult', [int32('partitionIndex', '0+'), int16('errorCode', '0+')])
            )
          ])
        )
      ])
    )
  ]
})
