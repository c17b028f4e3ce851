import { array, data, struct, uuid } from '../schema.ts'

const topicPartition = struct('TopicPartition', [uuid('topicId', '0+'), array('partitions', '0+', 'int32')])

/** A consumer group member's target assignment. */
export const consumerGroupTargetAssignmentMemberValue = data({
  name: 'ConsumerGroupTargetAssignmentMemberValue',
  versions: '0',
  flexible: '0+',
  fields: [array('topicPartitions', '0+', topicPartition)]
})
