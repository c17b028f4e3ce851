import { array, data, string, struct, uuid } from '../schema.ts'

const topicPartitionsInfo = struct('TopicPartitionsInfo', [
  uuid('topicId', '0+'),
  string('topicName', '0+'),
  array('partitions', '0+', 'int32')
])

const topicInfo = struct('TopicInfo', [uuid('topicId', '0+'), string('topicName', '0+')])

/** The partitions whose share group state is initializing, initialized or being deleted. */
export const shareGroupStatePartitionMetadataValue = data({
  name: 'ShareGroupStatePartitionMetadataValue',
  versions: '0',
  flexible: '0+',
  fields: [
    array('initializingTopics', '0+', topicPartitionsInfo),
    array('initializedTopics', '0+', topicPartitionsInfo),
    array('deletingTopics', '0+', topicInfo)
  ]
})
