import { type Cluster, ifAllowed, InvalidInputError, KafkaError, type TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { type ConfigEntry, configsOf, type Resource, resourceText } from '../configs/resources.ts'

/** A queue is a share group with the topics that it reads. */
export interface Queue {
  readonly group: string
  readonly topics: readonly string[]
}

export function queueOf(topics: readonly string[], group: string | undefined): Queue {
  if (group === '') throw new InvalidInputError('--group needs a name')
  if (group === undefined && topics.length > 1)
    throw new InvalidInputError('a queue of several topics needs a name: add --group')
  return { group: group ?? topics[0]!, topics }
}

/** How the command line names a queue. */
export const queueArguments = ({ group, topics }: Queue): string =>
  topics.join() === group ? group : `${topics.join()} --group ${group}`

/** The partitions of a topic, in order. Undefined when it does not exist. */
export async function findPartitions(cluster: Cluster, topic: string): Promise<TopicPartition[] | undefined> {
  try {
    const { partitions } = await cluster.topic(topic)
    return partitions.map((_, partition) => ({ topic, partition }))
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined
    throw error
  }
}

export async function partitionsOfQueue(cluster: Cluster, topic: string): Promise<TopicPartition[]> {
  const partitions = await findPartitions(cluster, topic)
  if (partitions !== undefined) return partitions
  throw new KafkaError(`topic ${topic} does not exist; \`gregor queue setup ${topic}\` creates it as a queue`, {
    code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  })
}

/** Configs by their keys. */
export type Settings = ReadonlyMap<string, ConfigEntry>

export async function settingsOf(cluster: Cluster, resource: Resource): Promise<Settings> {
  const entries = (await configsOf(cluster, [resource])).get(resourceText(resource)) ?? []
  return new Map(entries.map((entry) => [entry.name, entry]))
}

export const offsetResetKey = 'share.auto.offset.reset'
export const priorityKey = 'share.topic.priority'
export const deadLetterTopicKey = 'errors.deadletterqueue.topic.name'
/** The config by which a topic agrees to take dead letters. */
export const takesDeadLettersKey = 'errors.deadletterqueue.group.enable'

/** Undefined = the group drops what it gives up. */
export const deadLetterTopicIn = (settings: Settings): string | undefined =>
  settings.get(deadLetterTopicKey)?.value || undefined

/** `jobs-0@17`. */
export const recordText = ({ topic, partition, offset }: TopicPartition & { readonly offset: number }): string =>
  `${topic}-${partition}@${offset}`

/** The age at which a topic with these settings may delete a record; Infinity = never, or unknown. */
export function retentionMsIn(settings: Settings | undefined): number {
  const ms = Number(settings?.get('retention.ms')?.value)
  return ms >= 0 && settings?.get('cleanup.policy')?.value?.includes('delete') === true ? ms : Infinity
}

/** Infinity also for a user who may not read the configs of the topic. */
export const retentionMsOf = async (cluster: Cluster, topic: string): Promise<number> =>
  retentionMsIn(await ifAllowed(settingsOf(cluster, { kind: 'topic', name: topic })))
