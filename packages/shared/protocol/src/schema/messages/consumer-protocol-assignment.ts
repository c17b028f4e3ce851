import { array, bytes, data, string, struct } from '../schema.ts'

/** The assignment that the group leader distributes through SyncGroup in a classic consumer group. */
export const consumerProtocolAssignment = data({
  name: 'ConsumerProtocolAssignment',
  versions: '0-3',
  flexible: 'none',
  fields: [
    array(
      'assignedPartitions',
      '0+',
      struct('TopicPartition', [string('topic', '0+'), array('partitions', '0+', 'int32')])
    ),
    bytes('userData', '0+', { nullable: '0+', default: null })
  ]
})
