import type { Scheduler } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { awaitImage } from '../metadata/await-image.ts'
import type { MetadataSource } from '../ports.ts'
import { findPartition, findTopic, unknownTopicCode } from '../metadata/topic-reference.ts'

interface RequestedPartition {
  readonly partitionIndex: number
}

interface RequestedTopic<Partition extends RequestedPartition> {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly Partition[]
}

type TopicResponse = RequestedTopic<RequestedPartition & { readonly errorCode: number }>

/** The partitions in an offset commit request, split into known and unknown ones. */
export interface CommittedTopics<Partition extends RequestedPartition> {
  /** The topics that exist, each with its name, id and existing partitions. */
  readonly known: readonly RequestedTopic<Partition>[]
  /** Whether `known` includes everything in the request. */
  readonly complete: boolean
  /**
   * Builds the response from the results for the topics in `known`. The results must be in the same order as those
   * topics. Adds errors for unknown topics and partitions. Topics are identified in the same way as in the request.
   */
  answer(known: readonly TopicResponse[]): TopicResponse[]
}

interface Naming {
  /** True if the request identifies topics by id. */
  readonly byId: boolean
}

/** The time within which a topic that was created through another broker should appear in this broker's metadata. */
const METADATA_WAIT_MS = 250

/** Like `resolveCommittedTopics`, but waits briefly for newer metadata if something is unknown. */
export async function findCommittedTopics<Partition extends RequestedPartition>(
  ports: { readonly metadata: MetadataSource; readonly scheduler: Scheduler },
  topics: readonly RequestedTopic<Partition>[],
  { byId }: Naming
): Promise<CommittedTopics<Partition>> {
  const resolve = (image: MetadataImage): CommittedTopics<Partition> => resolveCommittedTopics(topics, { image, byId })
  const now = resolve(ports.metadata.image)
  if (now.complete) return now
  await awaitImage(ports, (image) => resolve(image).complete, METADATA_WAIT_MS)
  return resolve(ports.metadata.image)
}

export function resolveCommittedTopics<Partition extends RequestedPartition>(
  topics: readonly RequestedTopic<Partition>[],
  { image, byId }: Naming & { readonly image: MetadataImage }
): CommittedTopics<Partition> {
  const named = topics.filter(({ partitions }) => partitions.length > 0)
  const resolved = named.map((topic) => {
    const reference = byId ? { id: topic.topicId } : { name: topic.name }
    const found = findTopic(image, reference)
    const partitions = topic.partitions.filter(
      ({ partitionIndex }) => found !== undefined && findPartition(found, partitionIndex) !== undefined
    )
    const known = found && partitions.length > 0 ? { name: found.name, topicId: found.id, partitions } : undefined
    const unknownCode = found === undefined ? unknownTopicCode(reference) : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    return { topic, known, unknownCode }
  })
  return {
    known: resolved.map(({ known }) => known).filter((known) => known !== undefined),
    complete: resolved.every(({ topic, known }) => topic.partitions.length === (known?.partitions.length ?? 0)),
    answer(committed) {
      const responses = committed.values()
      return resolved.map(({ topic, known, unknownCode }) => {
        const answer = respondToAll(topic, unknownCode)
        if (known === undefined) return answer
        const codes = new Map(nextOf(responses).partitions.map((partition) => [partition.partitionIndex, partition]))
        return { ...answer, partitions: answer.partitions.map((each) => codes.get(each.partitionIndex) ?? each) }
      })
    }
  }
}

export function respondToAll(
  { name, topicId, partitions }: RequestedTopic<RequestedPartition>,
  errorCode: number
): TopicResponse {
  return { name, topicId, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) }
}

function nextOf(responses: Iterator<TopicResponse>): TopicResponse {
  const next = responses.next()
  if (next.done === true) throw new Error('the group coordinator returned fewer topics than were requested')
  return next.value
}
