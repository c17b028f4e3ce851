import {
  type Cluster,
  type FetchPosition,
  ifAllowed,
  InvalidInputError,
  KafkaError,
  type TopicPartition,
  unlessCode
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { type ConfigEntry, configsOfOne, type Resource } from '../configs/resources.ts'

/** A queue is a share group together with the topics that it reads. */
export interface Queue {
  readonly group: string
  readonly topics: readonly string[]
}

export function queueOf(topics: readonly string[], group: string | undefined): Queue {
  if (group === '') throw new InvalidInputError((names) => `${names.field('group')} must not be empty`)
  if (group === undefined && topics.length > 1)
    throw new InvalidInputError(
      (names) => `a queue with several topics needs a group name: set ${names.field('group')}`
    )
  return { group: group ?? topics[0]!, topics }
}

export const queueArguments = ({ group, topics }: Queue): string =>
  topics.join() === group ? group : `${topics.join()} --group ${group}`

/** Returns the partitions of a topic in order, or undefined if the topic does not exist. */
export async function findPartitions(cluster: Cluster, topic: string): Promise<TopicPartition[] | undefined> {
  const metadata = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, cluster.topic(topic))
  return metadata?.partitions.map((_, partition) => ({ topic, partition }))
}

export async function partitionsOfQueue(cluster: Cluster, topic: string): Promise<TopicPartition[]> {
  const partitions = await findPartitions(cluster, topic)
  if (partitions !== undefined) return partitions
  throw new KafkaError(`topic ${topic} does not exist; \`gregor queue setup ${topic}\` creates it as a queue`, {
    code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  })
}

export type Settings = ReadonlyMap<string, ConfigEntry>

export async function settingsOf(cluster: Cluster, resource: Resource): Promise<Settings> {
  return new Map((await configsOfOne(cluster, resource)).map((entry) => [entry.name, entry]))
}

export const offsetResetKey = 'share.auto.offset.reset'
export const isolationKey = 'share.isolation.level'
export const priorityKey = 'share.topic.priority'
export const deadLetterTopicKey = 'errors.deadletterqueue.topic.name'
/** The topic config that allows a topic to receive dead letters. */
export const takesDeadLettersKey = 'errors.deadletterqueue.group.enable'

/** Returns undefined if the group has no dead-letter topic. Such a group drops failed messages. */
export const deadLetterTopicIn = (settings: Settings): string | undefined =>
  settings.get(deadLetterTopicKey)?.value || undefined

/** For example `mail-0@17`. */
export const recordText = ({ topic, partition, offset }: FetchPosition): string => `${topic}-${partition}@${offset}`

/** Returns the topic's retention time, or Infinity if records never expire or the configs are unreadable. */
export async function retentionMsOf(cluster: Cluster, topic: string): Promise<number> {
  const settings = await ifAllowed(settingsOf(cluster, { kind: 'topic', name: topic }))
  const ms = Number(settings?.get('retention.ms')?.value)
  return ms >= 0 && settings?.get('cleanup.policy')?.value?.includes('delete') === true ? ms : Infinity
}
