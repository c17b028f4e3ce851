import {
  type CommittedOffset,
  type Connection,
  endOffsets,
  KafkaError,
  listOffsets,
  logPlace,
  offsetsAt,
  partitionText,
  requireOffsets,
  selectPartitions,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { committedOffsets, offsetsByPartition } from './committed.ts'
import { withCoordinator } from './coordinator.ts'
import { shareOffsets, shareStarts } from './share-offsets.ts'
import { findShareGroup } from './state.ts'

export const offsetTarget = s.union(
  [
    s.object({ kind: s.oneOf(['earliest', 'latest']) }),
    s.object({
      kind: s.oneOf(['offset']),
      offset: s.integer('This offset, or the nearest one in the log.', { min: 0 })
    }),
    s.object({ kind: s.oneOf(['time']), timestampMs: s.integer('The first record at or after this time.') }),
    s.object({
      kind: s.oneOf(['shift']),
      by: s.integer('The number of offsets to move forward. A negative number moves backward.')
    }),
    s.object({ kind: s.oneOf(['group']), group: s.string('The group whose offsets are copied.') })
  ],
  'The position from which the group resumes.'
)

export type OffsetTarget =
  | s.Infer<typeof offsetTarget>
  | { readonly kind: 'offsets'; readonly offsets: readonly CommittedOffset[] }

export interface OffsetChange extends TopicPartition {
  /** Null if the group has no offset in this partition yet. */
  readonly from: number | null
  readonly to: number
  /** The requested offset. `to` is the closest offset that lies within the log. */
  readonly wanted: number
  readonly end: number
}

export interface OffsetRequest {
  readonly group: string
  readonly isShare: boolean
  readonly target: OffsetTarget
  readonly committed: readonly CommittedOffset[]
  /** Defaults to every partition of the group's topics, or to the partitions for which the target has an offset. */
  readonly partitions: readonly TopicPartition[] | undefined
}

/** Computes the new offsets without changing anything. Partitions that have no offset to shift or copy are skipped. */
export async function offsetChanges(session: Session, request: OffsetRequest): Promise<OffsetChange[]> {
  const { cluster } = session
  const wanted = await wantedOffsets(session, request)
  const starts = await offsetsAt(cluster, wanted, logPlace.earliest)
  const ends = await endOffsets(cluster, wanted)
  const before = offsetsByPartition(request.committed)
  return wanted.map(({ topic, partition, offset }, index) => {
    const end = ends[index]!.offset
    const to = Math.min(Math.max(offset, starts[index]!.offset), end)
    const from = before.get(partitionText({ topic, partition })) ?? null
    return { topic, partition, from, to, wanted: Number.isFinite(offset) ? offset : to, end }
  })
}

/** Returns -Infinity for the start of a log and Infinity for its end. */
async function wantedOffsets(session: Session, request: OffsetRequest): Promise<CommittedOffset[]> {
  const { target, committed } = request
  const chosen = async () => request.partitions ?? (await partitionsOfGroup(session, request))
  const allAt = async (offset: number) => (await chosen()).map(({ topic, partition }) => ({ topic, partition, offset }))
  switch (target.kind) {
    case 'earliest':
      return allAt(-Infinity)
    case 'latest':
      return allAt(Infinity)
    case 'offset':
      return allAt(target.offset)
    case 'time': {
      const partitions = await chosen()
      // In ListOffsets, negative timestamps have special meanings.
      const responses = await listOffsets(session.cluster, partitions, Math.max(0, target.timestampMs))
      // If no record has this timestamp or a later one, use the end of the log.
      return requireOffsets(partitions, responses).map((at) => (at.offset < 0 ? { ...at, offset: Infinity } : at))
    }
    case 'shift':
      return within(committed, request.partitions ?? committed).map((at) => ({ ...at, offset: at.offset + target.by }))
    case 'group': {
      const all = await withCoordinator(session, target.group, (coordinator) => offsetsOf(coordinator, target.group))
      const offsets = within(all, request.partitions ?? all)
      if (offsets.length > 0) return offsets
      const message = `group ${target.group} has no offsets${all.length > 0 ? ' in these partitions' : ''} to copy`
      throw new KafkaError(message, { code: ErrorCode.GROUP_ID_NOT_FOUND })
    }
    case 'offsets':
      return within(target.offsets, request.partitions ?? target.offsets)
  }
}

/** Includes the partitions without an offset. Otherwise a consumer would start there by its `auto.offset.reset`. */
async function partitionsOfGroup(
  session: Session,
  { group, isShare, committed }: OffsetRequest
): Promise<TopicPartition[]> {
  // A share group also knows the topics that no worker has fetched from yet.
  const known = isShare
    ? await withCoordinator(session, group, (coordinator) => shareOffsets(coordinator, group))
    : committed
  const partitions = []
  for (const topic of new Set(known.map((at) => at.topic)))
    partitions.push(selectPartitions(topic, await session.cluster.topic(topic), undefined))
  return partitions.flat()
}

async function offsetsOf(coordinator: Connection, group: string): Promise<CommittedOffset[]> {
  const isShare = (await findShareGroup(coordinator, group)) !== undefined
  return (isShare ? shareStarts : committedOffsets)(coordinator, group)
}

function within(offsets: readonly CommittedOffset[], partitions: readonly TopicPartition[]): CommittedOffset[] {
  const names = new Set(partitions.map(partitionText))
  return offsets.filter((offset) => names.has(partitionText(offset)))
}
