import type { BrokerId } from '@gregor/base'
import type { MetadataImage, Move } from '@gregor/metadata'

/** Describes a replica that is being copied from the leader to a new broker. */
export interface Copy {
  readonly from: BrokerId
  readonly to: BrokerId
  readonly bytes: number
}

export const copiedBy = ({ partition }: Move): number => partition.copyBytes ?? partition.bytes

/** The maximum number of replicas that a broker sends or receives at the same time. */
const COPIES_MAX = 2
/** Many small partitions may move concurrently, provided that their total size is within this limit. */
const SMALL_BYTES_MAX = 16 * 1024 * 1024
const SMALL_COPIES_MAX = 20

/** Returns the planned moves that can start now without overloading any broker, given the moves in progress. */
export function nextMoves(
  planned: readonly Move[],
  running: readonly Copy[],
  leaderOf: (move: Move) => BrokerId
): readonly Move[] {
  const copies = [...running]
  return planned.filter((move) => {
    const copy = { from: leaderOf(move), to: move.to, bytes: copiedBy(move) }
    const sent = copies.filter(({ from }) => from === copy.from)
    const received = copies.filter(({ to }) => to === copy.to)
    if (!hasCapacity(sent, copy) || !hasCapacity(received, copy)) return false
    copies.push(copy)
    return true
  })
}

/** Planning takes many event-loop iterations, during which a partition may have been moved or deleted. */
export function stillApplies(
  image: Pick<MetadataImage, 'partition' | 'reassignment'>,
  { partition: { topicId, partition, replicas } }: Pick<Move, 'partition'>
): boolean {
  if (image.reassignment(topicId, partition) !== undefined) return false
  const now = image.partition(topicId, partition)?.replicas
  return now?.length === replicas.length && now.every((id) => replicas.includes(id))
}

function hasCapacity(copies: readonly Copy[], { bytes }: Copy): boolean {
  if (copies.length < COPIES_MAX) return true
  const together = copies.reduce((sum, copy) => sum + copy.bytes, bytes)
  return together <= SMALL_BYTES_MAX && copies.length < SMALL_COPIES_MAX
}
