import type { BrokerConfigValues } from '@gregor/config'
import { internalTopics, type MetadataImage } from '@gregor/metadata'
import type { CreatableTopicInput } from '@gregor/protocol/messages/create-topics'

/**
 * A share partition's state is stored as a single record. That record can grow to about 8 MB when the partition has the
 * maximum number of waiting records.
 */
const RECORD_BYTES_MAX = 16 * 1024 * 1024

const REPLICAS_KEY = 'share.coordinator.state.topic.replication.factor'

/** The share coordinator deletes this topic's records itself, so neither compaction nor retention applies. */
export function shareGroupStateSpec(settings: BrokerConfigValues): CreatableTopicInput {
  return {
    name: internalTopics.shareGroupState,
    numPartitions: settings['share.coordinator.state.topic.num.partitions'],
    replicationFactor: settings[REPLICAS_KEY],
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'delete' },
      { name: 'retention.ms', value: '-1' },
      { name: 'retention.bytes', value: '-1' },
      { name: 'segment.bytes', value: String(settings['share.coordinator.state.topic.segment.bytes']) },
      { name: 'min.insync.replicas', value: String(settings['share.coordinator.state.topic.min.isr']) },
      { name: 'max.message.bytes', value: String(RECORD_BYTES_MAX) },
      { name: 'compression.type', value: 'producer' },
      { name: 'unclean.leader.election.enable', value: 'false' }
    ]
  }
}

/** Explains why __share_group_state cannot be created. Returns undefined if it exists or enough brokers are alive. */
export function stateTopicProblem(image: MetadataImage, settings: BrokerConfigValues): string | undefined {
  if (image.topicByName(internalTopics.shareGroupState) !== undefined) return undefined
  const alive = [...image.brokers.values()].filter(({ fenced }) => !fenced).length
  if (alive >= settings[REPLICAS_KEY]) return undefined
  return (
    `Share groups need the topic ${internalTopics.shareGroupState}, which is created when ${settings[REPLICAS_KEY]} ` +
    `brokers are alive. Only ${alive} ${alive === 1 ? 'is' : 'are'} alive. Start more brokers, or lower ${REPLICAS_KEY} ` +
    "in the brokers' config files and restart them"
  )
}
