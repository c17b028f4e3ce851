import {
  type BrokerConfigSources,
  brokerConfigSources,
  ConfigResourceType,
  resolveTopicConfig,
  type TopicConfigValues
} from '@gregor/config'
import type { HttpNode } from './http-node.ts'

export const configSourcesOf = ({ metadata, nodeId, config }: HttpNode): BrokerConfigSources =>
  brokerConfigSources(metadata.image, nodeId, config)

/** Returns the topic's effective configs. It does not check permissions. */
export const topicConfigOf = (node: HttpNode, topic: string): TopicConfigValues =>
  resolveTopicConfig(node.metadata.image.configOverrides(ConfigResourceType.topic, topic), configSourcesOf(node))
