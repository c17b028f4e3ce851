import { array, data, struct, uuid } from '../schema.ts'

const topicPartition = struct('TopicPartition', [uuid('topicId', '0+'), array('partitions', '0+', 'int32')])

/** A share group member's target assignment. */
export const shareGroupTargetAssignmentMemberValue = data({
  name: 'ShareGroupTargetAssignmentMemberValue',
  versions: '0',
  flexible: '0+',
  fields: [array('topicPartitions', '0+', topicPartition)]
})
