import { array, data, int16, int32, string, struct } from '../schema.ts'

const topicConfig = struct('TopicConfig', [string('key', '0+'), string('value', '0+')])

const topicInfo = struct('TopicInfo', [
  string('name', '0+'),
  int32('partitions', '0+'),
  int16('replicationFactor', '0+'),
  array('topicConfigs', '0+', topicConfig)
])

const copartitionGroup = struct('CopartitionGroup', [
  array('sourceTopics', '0+', 'int16'),
  array('sourceTopicRegex', '0+', 'int16'),
  array('repartitionSourceTopics', '0+', 'int16')
])

const subtopology = struct('Subtopology', [
  string('subtopologyId', '0+'),
  array('sourceTopics', '0+', 'string'),
  array('sourceTopicRegex', '0+', 'string'),
  array('stateChangelogTopics', '0+', topicInfo),
  array('repartitionSinkTopics', '0+', 'string'),
  array('repartitionSourceTopics', '0+', topicInfo),
  array('copartitionGroups', '0+', copartitionGroup)
])

/** The topology of a streams group, as its members sent it. */
export const streamsGroupTopologyValue = data({
  name: 'StreamsGroupTopologyValue',
  versions: '0',
  flexible: '0+',
  fields: [int32('epoch', '0+'), array('subtopologies', '0+', subtopology)]
})
