import type { Session } from '@gregor/admin'
import type { TopicPartition } from '@gregor/client'
import type { HttpError, HttpRequest } from '@gregor/http'
import type { MetadataResponsePartition, MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import { errors } from './errors.ts'

/** An existing topic, with its partitions sorted by index. */
export interface Topic extends MetadataResponseTopic {
  readonly name: string
}

export const findTopic = async ({ cluster }: Session, name: string): Promise<Topic> =>
  ordered(await cluster.topic(name))

/** Returns the topics that the caller may describe, sorted by name. */
export async function allTopics({ cluster }: Session): Promise<Topic[]> {
  const { topics } = await cluster.metadata(null)
  return topics.map(ordered).sort((a, b) => (a.name < b.name ? -1 : 1))
}

const ordered = (topic: MetadataResponseTopic): Topic => ({
  ...topic,
  name: topic.name ?? '',
  partitions: topic.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
})

export const placesOf = ({ name, partitions }: Topic): TopicPartition[] =>
  partitions.map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex }))

export const noSuchPartition = ({ name, partitions }: Topic, partition: number): HttpError =>
  errors.noPartition(`Topic ${name} has no partition ${partition}. Valid partitions are 0 to ${partitions.length - 1}.`)

export function partitionOf(topic: Topic, partition: number): MetadataResponsePartition {
  const found = topic.partitions[partition]
  if (found === undefined) throw noSuchPartition(topic, partition)
  return found
}

export async function checkPlaces(session: Session, places: readonly TopicPartition[]): Promise<void> {
  const topics = new Map<string, Topic>()
  for (const { topic, partition } of places) {
    if (!topics.has(topic)) topics.set(topic, await findTopic(session, topic))
    partitionOf(topics.get(topic)!, partition)
  }
}

export const topicInPath = ({ session, param }: HttpRequest): Promise<Topic> => findTopic(session, param('topic'))

export async function partitionInPath(request: HttpRequest): Promise<MetadataResponsePartition> {
  return partitionOf(await topicInPath(request), numberInPath(request, 'partition'))
}

export function numberInPath({ param }: HttpRequest, name: string): number {
  if (/^\d{1,10}$/.test(param(name))) return Number(param(name))
  throw errors.notFound(`The ${name} in the path must be a number, not "${param(name)}".`)
}
