import { NO_EPOCH, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode, isRedriveGroup, ShareDetail } from '@gregor/protocol'
import type {
  DescribeShareGroupOffsetsRequestGroup,
  DescribeShareGroupOffsetsResponsePartitionInput,
  DescribeShareGroupOffsetsResponseTopicInput
} from '@gregor/protocol/messages/describe-share-group-offsets'
import type { TopicsView } from '../group/cluster-view.ts'
import {
  type Assignment,
  assignmentOf,
  intersect,
  namedLists,
  NO_PARTITIONS,
  partitionsIn,
  union
} from '../group/consumer/assignment.ts'
import type { SharePartitions } from '../group/share/inputs.ts'
import { stateKey } from '../group/share/state-calls.ts'
import type { SavedState, ShareStates, StateSummary } from '../share/share-states.ts'
import { byLeader, type GroupPosition, type LagPorts } from './ports.ts'

export interface ShareOffsetPorts {
  readonly topics: TopicsView
  readonly states: Pick<ShareStates, 'read' | 'readSummary'>
  /** If undefined, the lag is reported as unknown. */
  readonly lag: LagPorts | undefined
}

interface Start extends StateSummary {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** Set if the log may have lost records that the state describes. It is UNKNOWN if the leader did not tell. */
  readonly keptEnd?: number
}

const UNKNOWN = -1

/** Builds the topic list for DescribeShareGroupOffsets (key 90). */
export async function describeShareOffsets(
  ports: ShareOffsetPorts,
  { groupId, topics: named }: DescribeShareGroupOffsetsRequestGroup,
  { initialized, added }: SharePartitions,
  detail: number = ShareDetail.offsets
): Promise<readonly DescribeShareGroupOffsetsResponseTopicInput[]> {
  const requested = named?.map((topic) => ({
    ...topic,
    topicId: ports.topics.byName(topic.topicName)?.id ?? ZERO_TOPIC_ID
  }))
  const isDetailed = detail > ShareDetail.offsets
  const atZero = isDetailed && !isRedriveGroup(groupId) ? added : NO_PARTITIONS
  const topics = requested ?? namedLists(ports.topics, union(initialized, atZero))
  const read = await readStarts(ports, groupId, intersect(initialized, assignmentOf(topics)))
  const starts = isRedriveGroup(groupId) ? read.map(withEpochOfOffset) : read
  const ends = await askLeaders(ports.lag, 'ends', starts.filter(isCounted))
  const found = new Map(starts.map((start) => [`${start.topic} ${start.partition}`, describe(start, ends.get(start))]))
  for (const [topicId, partition] of partitionsIn(atZero))
    found.set(`${ports.topics.nameOf(topicId)} ${partition}`, {
      ...withoutState(partition),
      startOffset: 0,
      revision: 'added'
    })
  for (const start of isDetailed ? starts : []) {
    const name = `${start.topic} ${start.partition}`
    const key = stateKey(groupId, start.topicId, start.partition)
    const saved = detail === ShareDetail.state ? await ports.states.read(key, NO_EPOCH) : undefined
    found.set(name, { ...found.get(name)!, ...detailsOf(start, saved) })
  }
  return topics.map(({ topicName, topicId, partitions }) => ({
    topicName,
    topicId,
    partitions: partitions.map((partition) => found.get(`${topicName} ${partition}`) ?? withoutState(partition))
  }))
}

export async function sharePositions(
  ports: ShareOffsetPorts,
  groupId: string,
  initialized: Assignment
): Promise<readonly GroupPosition[]> {
  const isRemovedCheckpoint = ({ errorCode, startOffset }: Start): boolean =>
    isRedriveGroup(groupId) && errorCode === ErrorCode.NONE && startOffset < 0
  const starts = await readStarts(ports, groupId, initialized)
  return starts
    .filter((start) => !isRemovedCheckpoint(start))
    .map((start) => {
      const { topic, partition, startOffset, deliveryCompleteCount } = start
      const offset = isCounted(start) ? startOffset : undefined
      return { topic, partition, offset, doneCount: Math.max(0, deliveryCompleteCount) }
    })
}

async function readStarts(ports: ShareOffsetPorts, groupId: string, partitions: Assignment): Promise<Start[]> {
  const { topics, states, lag } = ports
  const starts = await Promise.all(
    [...partitionsIn(partitions)].flatMap(([topicId, partition]) => {
      const topic = topics.nameOf(topicId)
      if (topic === undefined) return []
      return states.readSummary(stateKey(groupId, topicId, partition)).then((found): Start => {
        const seenEndOffset = Math.max(
          found.seenEndOffset,
          found.startOffset + Math.max(0, found.deliveryCompleteCount)
        )
        return { ...found, seenEndOffset, topic, topicId, partition }
      })
    })
  )
  if (lag === undefined) return starts
  const unchecked = new Set(starts.filter((start) => mayHaveLostRecords(lag, start)))
  const keptEnds = await askLeaders(lag, 'keptEnds', [...unchecked])
  return starts.map((start) => (unchecked.has(start) ? withinLog(start, keptEnds.get(start)) : start))
}

/** A log loses records only between leader epochs, and a leader repairs the state when a worker first fetches. */
function mayHaveLostRecords(lag: LagPorts, start: Start): boolean {
  const current = lag.leaderEpochOf(start.topic, start.partition)
  return start.seenEndOffset > 0 && start.leaderEpoch !== current && start.logEpochs.at(-1)?.epoch !== current
}

/**
 * Returns the progress that will remain after the leader's repair. The summary does not say which records after the
 * start offset are complete, so their number is unknown if the log may have lost only some of them.
 */
function withinLog(start: Start, keptEnd: number | undefined): Start {
  if (keptEnd === undefined) return { ...start, keptEnd: UNKNOWN, deliveryCompleteCount: UNKNOWN }
  if (keptEnd >= start.seenEndOffset) return start
  if (keptEnd <= start.startOffset) return { ...start, keptEnd, startOffset: keptEnd, deliveryCompleteCount: 0 }
  return { ...start, keptEnd, deliveryCompleteCount: start.deliveryCompleteCount === 0 ? 0 : UNKNOWN }
}

/** The records that `saved` describes at or after the returned `seenEndOffset` are no longer in the log. */
function detailsOf(
  start: Start,
  saved: SavedState | undefined
): Partial<DescribeShareGroupOffsetsResponsePartitionInput> {
  const { revision, keptEnd = Infinity, startOffset, seenEndOffset, errorCode } = start
  if (revision === '' || errorCode !== ErrorCode.NONE) return {}
  if (keptEnd === UNKNOWN && seenEndOffset > startOffset) {
    const errorMessage = 'The leader did not confirm that its log has the records that the group has seen'
    return { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, errorMessage }
  }
  const end = keptEnd === UNKNOWN ? Infinity : keptEnd
  if (saved === undefined) return { revision, seenEndOffset: Math.min(seenEndOffset, end) }
  const savedEnd = Math.max(saved.startOffset, (saved.stateBatches.at(-1)?.lastOffset ?? -1) + 1)
  return { ...saved, revision, startOffset: Math.min(saved.startOffset, end), seenEndOffset: Math.min(savedEnd, end) }
}

/** No leader ever reads a redrive group, so its client needs the epoch to find out whether the log has lost records. */
const withEpochOfOffset = (start: Start): Start => ({ ...start, leaderEpoch: start.logEpochs.at(-1)?.epoch ?? -1 })

const isCounted = ({ errorCode, startOffset, deliveryCompleteCount }: Start): boolean =>
  errorCode === ErrorCode.NONE && startOffset >= 0 && deliveryCompleteCount >= 0

/** The result is undefined for a partition whose leader is unreachable. */
async function askLeaders(
  lag: LagPorts | undefined,
  query: 'ends' | 'keptEnds',
  starts: readonly Start[]
): Promise<ReadonlyMap<Start, number | undefined>> {
  if (lag === undefined) return new Map()
  const responses = byLeader(lag, starts).map(async ([leader, own]) => {
    const ends = await lag[query](leader, own).catch(() => [])
    return own.map((start, index) => [start, ends[index]] as const)
  })
  return new Map((await Promise.all(responses)).flat())
}

/** The lag is the number of unfinished records between the start offset and the end offset (KIP-1226). */
function describe(start: Start, end: number | undefined): DescribeShareGroupOffsetsResponsePartitionInput {
  const { partition, errorCode, errorMessage, startOffset, leaderEpoch, deliveryCompleteCount } = start
  if (errorCode !== ErrorCode.NONE) return { ...withoutState(partition), errorCode, errorMessage }
  const lag = end === undefined ? UNKNOWN : Math.max(0, end - startOffset - deliveryCompleteCount)
  return { ...withoutState(partition), startOffset, leaderEpoch, lag }
}

const withoutState = (partitionIndex: number): DescribeShareGroupOffsetsResponsePartitionInput => ({
  partitionIndex,
  startOffset: UNKNOWN,
  leaderEpoch: 0,
  lag: UNKNOWN,
  errorCode: ErrorCode.NONE,
  errorMessage: null
})
