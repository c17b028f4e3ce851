import { TopicId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import type { ApiName } from '@gregor/protocol'

interface TopicList {
  readonly topics: string
  readonly partitions?: string
}

export const inRequests: Partial<Record<ApiName, TopicList>> = {
  Produce: { topics: 'topicData', partitions: 'partitionData' },
  ListOffsets: { topics: 'topics', partitions: 'partitions' },
  OffsetCommit: { topics: 'topics', partitions: 'partitions' },
  CreateTopics: { topics: 'topics' },
  DeleteTopics: { topics: 'topics' },
  DeleteRecords: { topics: 'topics', partitions: 'partitions' },
  OffsetForLeaderEpoch: { topics: 'topics', partitions: 'partitions' },
  AddPartitionsToTxn: { topics: 'v3AndBelowTopics', partitions: 'partitions' },
  TxnOffsetCommit: { topics: 'topics', partitions: 'partitions' },
  CreatePartitions: { topics: 'topics' },
  AlterPartitionReassignments: { topics: 'topics', partitions: 'partitions' },
  OffsetDelete: { topics: 'topics', partitions: 'partitions' },
  DescribeProducers: { topics: 'topics', partitions: 'partitionIndexes' }
}

/** These requests may affect topics that they do not name, such as all topics or the topics in a fetch session. */
export const inResponses: Partial<Record<ApiName, TopicList>> = {
  Fetch: { topics: 'responses', partitions: 'partitions' },
  Metadata: { topics: 'topics' }
}

export type Message = Readonly<Record<string, unknown>>
export type Selects = (topic: string, partition: number | undefined) => boolean

export function scopesOf(api: ApiName): { readonly topic: boolean; readonly partition: boolean } {
  const list = inRequests[api] ?? inResponses[api]
  return { topic: list !== undefined, partition: list?.partitions !== undefined }
}

/**
 * Splits a message into two parts. One contains the selected topics and partitions, and the other contains the rest. If
 * a part would be empty, it is undefined.
 */
export function divide(
  message: Message,
  { topics, partitions }: TopicList,
  { selects, image }: { readonly selects: Selects; readonly image: MetadataImage }
): { readonly selected: Message | undefined; readonly others: Message | undefined } {
  const part = (wanted: boolean): Message | undefined => {
    const entries = listOf(message[topics]).flatMap((entry) => {
      const name = topicOf(entry, image)
      if (partitions === undefined) return selects(name, undefined) === wanted ? [entry] : []
      const kept = listOf(entry[partitions]).filter((each) => selects(name, indexOf(each)) === wanted)
      return kept.length === 0 ? [] : [{ ...entry, [partitions]: kept }]
    })
    return entries.length === 0 ? undefined : { ...message, [topics]: entries }
  }
  return { selected: part(true), others: part(false) }
}

/**
 * Merges the responses to the two parts of a request. The lists in `added` are appended to the corresponding lists in
 * `main`.
 */
export function join(main: Message, added: Message): Message {
  const lists = Object.entries(added).filter(([, value]) => Array.isArray(value))
  const joined = lists.map(([name, value]) => [name, joinTopics(listOf(main[name]), listOf(value))])
  return { ...main, ...Object.fromEntries(joined) }
}

/** If a topic is in both lists, its two entries are merged into one that has all the partitions. */
function joinTopics(main: readonly Message[], added: readonly Message[]): readonly Message[] {
  const topics = new Map(main.map((entry) => [keyOf(entry), entry]))
  for (const entry of added) {
    const existing = topics.get(keyOf(entry))
    topics.set(keyOf(entry), existing === undefined ? entry : { ...existing, ...joinPartitions(existing, entry) })
  }
  return [...topics.values()]
}

function joinPartitions(main: Message, added: Message): Message {
  const lists = Object.entries(added).filter(([, value]) => Array.isArray(value))
  return Object.fromEntries(lists.map(([name, value]) => [name, [...listOf(main[name]), ...listOf(value)]]))
}

/** Older API versions identify topics by name, and newer versions by id. */
function keyOf({ name, topic, topicId }: Message): unknown {
  return name || topic || topicId
}

function listOf(value: unknown): readonly Message[] {
  return (value ?? []) as readonly Message[]
}

function topicOf({ name, topic, topicId }: Message, image: MetadataImage): string {
  const named = (name ?? topic ?? '') as string
  return named === '' ? (image.topics.get(TopicId(String(topicId)))?.name ?? '') : named
}

/** A partition is given either as an object or as a plain index. */
function indexOf(partition: unknown): number {
  if (typeof partition === 'number') return partition
  const { index, partition: number, partitionIndex } = partition as Record<string, number | undefined>
  return index ?? number ?? partitionIndex ?? -1
}
