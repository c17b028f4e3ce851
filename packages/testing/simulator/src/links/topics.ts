import { checked, type ClientContext, type TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'

export const LINK_NAME = 'standby'
export const GROUPS = { consumer: 'readers', job: 'job', auditor: 'auditors' } as const

/**
 * Every run has an `orders` topic, a `results` topic that a job derives from it, and the `accounts` of a bank. The
 * other topics are named after what happens to them at the source.
 */
export type TopicName = 'orders' | 'results' | 'accounts' | 'compacted' | 'trimmed' | 'unclean' | 'recreated'

export interface Topic {
  readonly name: TopicName
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: Readonly<Record<string, string>>
}

export interface KnownPartition extends TopicPartition {
  readonly topic: TopicName
}

export const placesOf = (topics: readonly Topic[], ...names: readonly TopicName[]): KnownPartition[] =>
  topics
    .filter(({ name }) => names.length === 0 || names.includes(name))
    .flatMap(({ name, partitions }) =>
      Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }))
    )

export async function createTopics({ cluster }: ClientContext, wanted: readonly Topic[]): Promise<void> {
  const topics = wanted.map(({ name, partitions: numPartitions, replicationFactor, configs }) => ({
    name,
    numPartitions,
    replicationFactor,
    assignments: [],
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value }))
  }))
  for (const { name, errorCode, errorMessage } of (await cluster.request(CreateTopicsApi, { topics, timeoutMs: 1_000 }))
    .topics)
    if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) checked(errorCode, `topic ${name}`, errorMessage)
}
