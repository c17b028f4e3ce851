import { compareText, type AssignorMember } from './assignor.ts'

export interface Share {
  readonly member: AssignorMember
  readonly kept: Map<string, number[]>
  size: number
  /** The number of partitions that the member should get, if that is known in advance. */
  quota: number
  changed: boolean
}

/** Removes the member's last partition of a topic and returns it. */
export function drop(share: Share, topicId: string): number {
  const partitions = share.kept.get(topicId)!
  const dropped = partitions.pop()!
  if (partitions.length === 0) share.kept.delete(topicId)
  share.size--
  share.changed = true
  return dropped
}

export function take(share: Share, topicId: string, partition: number): void {
  const partitions = share.kept.get(topicId)
  if (partitions === undefined) share.kept.set(topicId, [partition])
  else partitions.push(partition)
  share.size++
  share.changed = true
}

/** Tracks which partitions are assigned. Each topic id maps to an array with one byte per partition. */
export type Taken = ReadonlyMap<string, Uint8Array>

export const createTaken = (partitionCounts: ReadonlyMap<string, number>): Taken =>
  new Map(Array.from(partitionCounts, ([topicId, count]) => [topicId, new Uint8Array(count)]))

/** Lists the unassigned partitions, alternating between topics so that each member gets a mix of topics. */
export function unassigned(taken: Taken): readonly [topicId: string, partition: number][] {
  const free: [string, number][] = []
  for (const [topicId, marks] of [...taken].sort(([left], [right]) => compareText(left, right))) {
    for (let partition = 0; partition < marks.length; partition++) {
      if (marks[partition] === 0) free.push([topicId, partition])
    }
  }
  return free.sort(([, left], [, right]) => left - right)
}
