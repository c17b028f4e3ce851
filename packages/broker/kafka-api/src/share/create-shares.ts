import { asError, type BrokerId } from '@gregor/base'
import { type BrokerConfig, brokerConfigSources, ConfigResourceType, resolveTopicConfig } from '@gregor/config'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { type DeadLetterTopics, SharePartitionManager } from '@gregor/share'
import { liveSettings } from '../configs/live-settings.ts'
import { planMemory } from '../memory/broker-memory.ts'
import { awaitImage, topicServes } from '../metadata/await-image.ts'
import type { BrokerPorts } from '../ports.ts'
import { produceAsBroker } from '../produce/produce-as-broker.ts'
import { forwardedFrom } from '../requests/forward.ts'
import { brokerConnection } from '../requests/request-context.ts'

interface Options {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly ports: BrokerPorts
}

const CREATE_TOPICS_VERSION = 7
const LEADER_WAIT_MS = 3000

export function createShares(options: Options): SharePartitionManager {
  const { nodeId, config, ports } = options
  return new SharePartitionManager({
    ...ports,
    settings: liveSettings({ nodeId, config, metadata: ports.metadata }),
    deadLetterTopics: deadLetterTopics(options),
    windowsBytesMax: planMemory(config.values['gregor.memory.max.bytes']).shareWindows
  })
}

function deadLetterTopics({ nodeId, config, ports }: Options): DeadLetterTopics {
  const { metadata, brokers, controller } = ports
  const timeoutMs = config.values['request.timeout.ms']
  const from = forwardedFrom({ connection: brokerConnection, clientId: 'dead-letters' })
  return {
    write: (topic, partition, records) => produceAsBroker(brokers, { topic, partition, records }),
    configOf: (name) =>
      resolveTopicConfig(
        metadata.image.configOverrides(ConfigResourceType.topic, name),
        brokerConfigSources(metadata.image, nodeId, config)
      ),
    async create(name) {
      const configs = [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }]
      const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments: [], configs }]
      try {
        const response = await controller.forward(
          CreateTopicsApi,
          CREATE_TOPICS_VERSION,
          { topics, timeoutMs },
          { timeoutMs, from }
        )
        const { errorCode, errorMessage } = response.topics[0]!
        if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) {
          return { errorCode, errorMessage: errorMessage ?? errorInfo(errorCode).message }
        }
      } catch (error) {
        return { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: asError(error).message }
      }
      await awaitImage(ports, (image) => topicServes(image, name), LEADER_WAIT_MS)
      return undefined
    }
  }
}
