import type { Subtopology, TopicInfo, Topology } from '../../src/group/streams/topology/topology.ts'

export const topicInfo = (name: string, fields: Partial<TopicInfo> = {}): TopicInfo => ({
  name,
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [],
  ...fields
})

/** Numbers the subtopologies from 0, as Kafka Streams does. */
export const topologyOf = (...subtopologies: readonly Partial<Subtopology>[]): Topology => ({
  epoch: 0,
  subtopologies: subtopologies.map((fields, index) => ({
    subtopologyId: String(index),
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
    ...fields
  }))
})

/** One copartition group, given as indexes of source topics and of repartition topics. */
export const joining = (sourceTopics: number[], repartitionSourceTopics: number[]): Partial<Subtopology> => ({
  copartitionGroups: [{ sourceTopics, sourceTopicRegex: [], repartitionSourceTopics }]
})
