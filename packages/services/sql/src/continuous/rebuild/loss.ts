import { SqlError } from '../../sql-error.ts'
import type { PlanInput } from '../plan/plan.ts'
import type { InputStart, QueryConfig } from '../query-config.ts'
import type { SavedPartition } from '../run/checkpoint.ts'
import { offsetsText, replacedText, truncatedText, unreadText } from '../run/input-errors.ts'

/** A query that has stopped with these words in its error is computed again by its statement with that option. */
export const ACCEPT_LOSS = 'WITH (accept_loss = true)'

/**
 * What a result needs from an input. The `contents` of a compacted table are whatever the topic has now. `latest` values
 * survive compaction, but not retention. A `history` survives neither.
 */
export type Dependence = 'contents' | 'latest' | 'history'

export function dependenceOf({ tables }: Pick<QueryConfig, 'tables'>, input: PlanInput): Dependence {
  if (input.role === 'stream' || input.readsVersions) return 'history'
  return tables.find(({ topic }) => topic === input.table.topic)?.isCompacted ? 'contents' : 'latest'
}

/** A partition that a query has read, and what has become of it. */
export interface PartitionFacts {
  readonly read: Required<Pick<SavedPartition, 'topic' | 'partition' | 'offset' | 'first' | 'records'>> &
    Pick<SavedPartition, 'last'>
  readonly logStart: number
  /** The offset at which the log was truncated, if that is before the query's position. */
  readonly cut: number | undefined
}

export interface InputFacts {
  readonly input: PlanInput
  readonly dependence: Dependence
  readonly isCompacted: boolean
  readonly logStarts: readonly number[]
  /** Where a new query would begin. */
  readonly fresh: InputStart
  /** Where the present query began, if it reads the topic. */
  readonly earlier: InputStart | undefined
  /** Empty if the topic is new to the query, or was recreated. */
  readonly partitions: readonly PartitionFacts[]
}

const isRecreated = ({ fresh, earlier }: InputFacts): boolean =>
  earlier !== undefined && earlier.topicId !== fresh.topicId

/** Whether the query cannot simply read on from its position. */
export const isInterrupted = (facts: InputFacts): boolean =>
  isRecreated(facts) || facts.partitions.some(({ read, logStart, cut }) => cut !== undefined || logStart > read.offset)

export interface Use {
  readonly kind: QueryConfig['kind']
  /** Whether the state is computed again from this input. */
  readonly isReplayed: boolean
}

/** Describes the records that the result would lack. */
export function lossesOf(facts: InputFacts, { kind, isReplayed }: Use): string[] {
  if (facts.dependence === 'contents') return []
  if (isRecreated(facts)) return [replacedText(facts.fresh.topic)]
  return facts.partitions.flatMap(({ read, logStart, cut }) => {
    const readEnd = Math.min(logStart, read.offset)
    return [
      isReplayed &&
        read.first < readEnd &&
        `${offsetsText(read, read.first, readEnd)}, which the query has read, were deleted.`,
      read.offset < logStart && unreadText(read, logStart),
      // A view can take back the results of such records, but a stream cannot.
      cut !== undefined && kind === 'stream' && facts.input.role === 'stream' && truncatedText(read, cut)
    ].filter((text) => text !== false)
  })
}

/** Returns where a changed query begins. A stream is moved past the records that it can no longer read. */
export function startOf(facts: InputFacts, kind: QueryConfig['kind']): InputStart {
  const { fresh, earlier, partitions } = facts
  // The start of a stream says nothing about the same topic as a table, which is always read from its beginning.
  if (earlier?.role !== fresh.role || isRecreated(facts)) return fresh
  const offsets = fresh.offsets.map((_, index) => earlier.offsets[index] ?? 0)
  for (const { read, logStart, cut = Infinity } of partitions) {
    const skips = kind === 'stream' && logStart > read.offset
    offsets[read.partition] = skips ? logStart : Math.min(offsets[read.partition]!, cut)
  }
  const rewinds = partitions.flatMap(({ read: { partition, offset, last }, cut }) =>
    cut === undefined ? [] : { partition, from: offset, epoch: last?.epoch, to: cut }
  )
  return { ...earlier, offsets, ...(rewinds.length > 0 && { rewinds }) }
}

const LOSSES_SHOWN_MAX = 4

export function lossText(losses: readonly string[]): string {
  const all = [...new Set(losses)]
  const others = all.length - LOSSES_SHOWN_MAX
  return [...all.slice(0, LOSSES_SHOWN_MAX), ...(others > 0 ? [`There are ${others} more such gaps.`] : [])].join(' ')
}

export class LossRefused extends SqlError {
  constructor(kind: QueryConfig['kind'], losses: readonly string[]) {
    const effect = kind === 'view' ? 'compute the view from the remaining records' : 'continue without those records'
    super('invalid', `${lossText(losses)} To ${effect}, use CREATE OR REPLACE … ${ACCEPT_LOSS}.`)
  }
}

/** A refreshed view keeps nothing of its input, so it has no loss to accept. */
export function deletedInput(topic: string, { refreshMs }: QueryConfig['options']): SqlError {
  const then = refreshMs === undefined ? ` and run the query's statement with CREATE OR REPLACE … ${ACCEPT_LOSS}` : ''
  return new SqlError(
    'not-found',
    `The query's input ${topic} was deleted, and its records are gone. Create the topic again${then}, or drop the query.`
  )
}
