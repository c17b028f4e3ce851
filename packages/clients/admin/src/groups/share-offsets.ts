import {
  answerText,
  byPlace,
  byTopic,
  checked,
  type CommittedOffset,
  type Connection,
  KafkaError,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import type { Session } from '../session.ts'

/** Where a share group stands in a partition, as its share coordinator has saved it. */
export interface ShareOffset extends TopicPartition {
  /** The first offset that is not done. Null = no member has fetched yet, or `errorCode` says why it is unknown. */
  readonly startOffset: number | null
  /** Records that are not done (KIP-1226); null = unknown. */
  readonly lag: number | null
  readonly errorCode: number
}

/** All partitions in which a share group has a state. None for a group that does not exist. */
export async function shareOffsets(coordinator: Connection, group: string): Promise<ShareOffset[]> {
  const [answer] = await offsetsOfShareGroups(coordinator, [group])
  if (answer?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return []
  checked(answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, `the offsets of group ${group}`, answer?.errorMessage)
  return answer!.offsets
}

interface OffsetsOfGroup {
  readonly group: string
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly offsets: ShareOffset[]
}

/** The same for several groups of one coordinator, in one request. */
export async function offsetsOfShareGroups(coordinator: Connection, ids: readonly string[]): Promise<OffsetsOfGroup[]> {
  const { groups } = await coordinator.request(DescribeShareGroupOffsetsApi, {
    groups: ids.map((groupId) => ({ groupId, topics: null }))
  })
  return groups.map(({ groupId: group, errorCode, errorMessage, topics }) => {
    const offsets = topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map((answer) => ({
        topic,
        partition: answer.partitionIndex,
        startOffset: answer.startOffset < 0 ? null : answer.startOffset,
        lag: answer.lag < 0 ? null : answer.lag,
        errorCode: answer.errorCode
      }))
    )
    return { group, errorCode, errorMessage, offsets: offsets.toSorted(byPlace) }
  })
}

/** The start offsets that there are. Throws when one is unknown, so that nobody takes its partition for a new one. */
export function startsIn(offsets: readonly ShareOffset[]): CommittedOffset[] {
  return offsets.flatMap(({ topic, partition, startOffset, errorCode }) => {
    // The start stands even if the leader could not be asked for the lag.
    if (startOffset !== null) return [{ topic, partition, offset: startOffset }]
    checked(errorCode, `the start offset in ${partitionText({ topic, partition })}`)
    return []
  })
}

/** Sets the start offsets of a share group without members. Creates a group that does not exist. */
export async function alterShareOffsets(
  coordinator: Connection,
  group: string,
  offsets: readonly CommittedOffset[]
): Promise<void> {
  const answer = await coordinator.request(AlterShareGroupOffsetsApi, {
    groupId: group,
    topics: byTopic(offsets).map(({ name, items }) => ({
      topicName: name,
      partitions: items.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset }))
    }))
  })
  const all = [answer, ...answer.responses.flatMap(({ partitions }) => partitions)]
  const refusal = all.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (refusal === undefined) return
  const { errorCode, errorMessage } = refusal
  const why =
    errorCode === ErrorCode.NON_EMPTY_GROUP
      ? 'the group has members: stop its workers first'
      : answerText(errorCode, errorMessage)
  throw new KafkaError(`cannot set the start offsets of group ${group}: ${why}`, { code: errorCode })
}

/** The same at whichever broker coordinates the group. */
export async function setStartOffsets(
  { cluster, pause }: Pick<Session, 'cluster' | 'pause'>,
  group: string,
  offsets: readonly CommittedOffset[]
): Promise<void> {
  await alterShareOffsets(await cluster.coordinator(group, pause), group, offsets)
}
