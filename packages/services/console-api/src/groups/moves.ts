import * as s from '@gregor/admin/schema'
import { offsetsByPartition } from '@gregor/admin/groups'
import { type CommittedOffset, partitionText, type TopicPartition } from '@gregor/client'
import { HttpError } from '@gregor/http'
import { long } from '../input.ts'
import type { OffsetMove } from './responses.ts'
import { digits } from './lag-total.ts'

/** A change to a group's offset in one partition. Null means that the group has no offset. */
export interface Move extends TopicPartition {
  readonly from: number | null
  readonly to: number | null
}

/** The maximum size of one group's offset changes as JSON. This is enough for 100,000 partitions. */
export const MOVES_BYTES_MAX = 8 << 20

export const movesFields = {
  moves: s.optional(
    s.array(s.object({ topic: s.name(), partition: s.id(), from: s.optional(long), to: s.optional(long) }))
  ),
  isShare: s.optional(s.boolean())
}

export function movesIn(body: s.ObjectOf<typeof movesFields>): Move[] {
  const { moves: given = [] } = body
  const moves = given.map(({ topic, partition, from = null, to = null }) => ({ topic, partition, from, to }))
  if (new Set(moves.map(partitionText)).size < moves.length)
    throw new HttpError(400, 'The field "moves" must not list a partition twice.')
  return moves
}

export const moveRow = ({ topic, partition, from, to }: Move): OffsetMove => ({
  topic,
  partition,
  from: digits(from),
  to: digits(to)
})

export const reversed = (move: Move): Move => ({ ...move, from: move.to, to: move.from })

export const destinations = (moves: readonly Move[]): CommittedOffset[] =>
  moves.flatMap(({ topic, partition, to }) => (to === null ? [] : [{ topic, partition, offset: to }]))

/** Throws a 409 error unless the old offset in each change matches the group's current offset. */
export function requireUnmoved(moves: readonly Move[], committed: readonly CommittedOffset[]): void {
  const offsets = offsetsByPartition(committed)
  for (const move of moves) {
    const now = offsets.get(partitionText(move)) ?? null
    if (now === move.from) continue
    throw new HttpError(
      409,
      `Nothing was changed, because the offsets have changed since the preview: the offset in ${partitionText(move)} was ${move.from ?? 'none'} and is now ${now ?? 'none'}. Review the offsets again.`
    )
  }
}

export const movesText = (moves: readonly Move[]): string =>
  moves.map((move) => `${partitionText(move)} from ${move.from ?? 'none'} to ${move.to ?? 'none'}`).join(', ')
