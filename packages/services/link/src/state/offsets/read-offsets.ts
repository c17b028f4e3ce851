import { chunksOf } from '@gregor/base'
import { checked, type Cluster, type Connection, KafkaError } from '@gregor/client'
import { ErrorCode, ShareDetail } from '@gregor/protocol'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { type ListedGroup, ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { OffsetFetchApi, type OffsetFetchRequestTopics } from '@gregor/protocol/messages/offset-fetch'
import { queueFieldsOf, type QueueFields, type QueueOffset } from '../queues/progress.ts'
import { forEachConcurrently } from '../task.ts'

export interface GroupOffsets {
  readonly group: string
  /** The offsets of a share group are its start offsets, and have no epochs. */
  readonly isShareGroup: boolean
  readonly offsets: readonly QueueOffset[]
}

export interface OffsetQuery {
  readonly isGroupWanted: (group: string) => boolean
  readonly isTopicWanted: (topic: string) => boolean
  /** If true, an offset that a transaction may still change is reported as a retriable error (KIP-447). */
  readonly requiresStable: boolean
}

interface TopicOffsets {
  readonly name: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly errorCode: number
    readonly committedOffset: number
    readonly committedLeaderEpoch?: number
    readonly metadata?: string | null
    readonly queue?: QueueFields
  }[]
}

interface GroupResponse {
  readonly groupId: string
  readonly errorCode: number
  readonly topics: readonly TopicOffsets[]
}

const GROUPS_PER_REQUEST = 500
const STABLE_VERSION = 7
/** From this version on, OffsetFetch takes several groups (KIP-709). Version 10 no longer has topic names. */
const BATCH_VERSION = 8

export const isShareGroup = ({ protocolType }: ListedGroup): boolean => protocolType === 'share'

/** Lists the groups that one broker coordinates. */
export async function listGroupsAt(broker: Connection): Promise<readonly ListedGroup[]> {
  const { errorCode, groups } = await broker.request(ListGroupsApi, {})
  checked(errorCode, 'the list of groups')
  return groups
}

/** Reads the offsets of all wanted groups. A broker or a group that fails does not hold back the others. */
export async function readOffsets(
  cluster: Cluster,
  query: OffsetQuery
): Promise<{ readonly groups: Map<string, GroupOffsets>; readonly failures: KafkaError[] }> {
  const groups = new Map<string, GroupOffsets>()
  const failures: KafkaError[] = []
  const noteFailure = (error: unknown): void => {
    if (!(error instanceof KafkaError)) throw error
    failures.push(error)
  }
  const add = (response: GroupResponse, isShare: boolean): void => {
    try {
      const offsets = offsetsIn(response, query)
      if (offsets.length > 0) groups.set(response.groupId, { group: response.groupId, isShareGroup: isShare, offsets })
    } catch (error) {
      noteFailure(error)
    }
  }
  const readAt = async (id: number): Promise<void> => {
    const broker = await cluster.broker(id)
    const listed = (await listGroupsAt(broker)).filter(({ groupId }) => query.isGroupWanted(groupId))
    const idsOf = (isShare: boolean): string[] =>
      listed.filter((group) => isShareGroup(group) === isShare).map(({ groupId }) => groupId)
    const version = broker.served.get(OffsetFetchApi.key)?.max ?? 0
    await forEachConcurrently(chunksOf(idsOf(false), version < BATCH_VERSION ? 1 : GROUPS_PER_REQUEST), async (ids) => {
      for (const response of await fetchOffsets(broker, ids, version, query)) add(response, false)
    })
    for (const ids of chunksOf(idsOf(true), GROUPS_PER_REQUEST))
      for (const response of await fetchStartOffsets(broker, ids)) add(response, true)
  }
  await Promise.all(Array.from((await cluster.refresh()).keys(), (id) => readAt(id).catch(noteFailure)))
  return { groups, failures }
}

/** Fetches the groups' offsets in all topics, unless `topics` names some. */
export async function fetchOffsets(
  broker: Connection,
  ids: readonly string[],
  version: number,
  { requiresStable }: Pick<OffsetQuery, 'requiresStable'>,
  topics: readonly OffsetFetchRequestTopics[] | null = null
): Promise<readonly GroupResponse[]> {
  const requireStable = requiresStable && version >= STABLE_VERSION
  if (version < BATCH_VERSION) {
    const groupId = ids[0]!
    return [{ ...(await broker.request(OffsetFetchApi, { groupId, topics, requireStable }, { min: 2 })), groupId }]
  }
  const groups = ids.map((groupId) => ({ groupId, topics }))
  return (await broker.request(OffsetFetchApi, { groups, requireStable }, { max: BATCH_VERSION + 1 })).groups
}

async function fetchStartOffsets(broker: Connection, ids: readonly string[]): Promise<GroupResponse[]> {
  const request = { groups: ids.map((groupId) => ({ groupId, topics: null })), detail: ShareDetail.revisions }
  const { groups } = await broker.request(DescribeShareGroupOffsetsApi, request)
  return groups.map((group) => ({
    ...group,
    topics: group.topics.map(({ topicName: name, partitions }) => ({
      name,
      partitions: partitions.map((partition) => ({
        ...partition,
        committedOffset: partition.startOffset,
        queue: queueFieldsOf(partition)
      }))
    }))
  }))
}

function offsetsIn({ groupId, errorCode, topics }: GroupResponse, query: OffsetQuery): QueueOffset[] {
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return []
  checked(errorCode, `the offsets of group ${groupId}`)
  const offsets: QueueOffset[] = []
  for (const { name: topic, partitions } of topics) {
    if (!query.isTopicWanted(topic)) continue
    for (const { partitionIndex: partition, committedOffset: offset, ...rest } of partitions) {
      if (rest.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue
      if (rest.errorCode !== ErrorCode.NONE)
        checked(rest.errorCode, `the offset of group ${groupId} in ${topic}-${partition}`)
      if (offset < 0) continue
      offsets.push({
        topic,
        partition,
        offset,
        leaderEpoch: rest.committedLeaderEpoch ?? -1,
        metadata: rest.metadata ?? '',
        ...rest.queue
      })
    }
  }
  return offsets
}

/** Reads all offsets of consumer groups from their coordinator. Leaves out a group that cannot be read. */
export async function readGroupsAt(coordinator: Connection, ids: readonly string[]): Promise<GroupOffsets[]> {
  if (ids.length === 0) return []
  const query = { isGroupWanted: () => true, isTopicWanted: () => true, requiresStable: false }
  const responses = await fetchOffsets(coordinator, ids, BATCH_VERSION, query)
  return responses
    .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    .map((response) => ({ group: response.groupId, isShareGroup: false, offsets: offsetsIn(response, query) }))
}
