import type { SavedPartition } from '../run/checkpoint.ts'
import type { Rejection } from '../run/step-input.ts'
import type { RebuiltRange } from './ledger.ts'

/** The offsets are part of every later checkpoint. */
const OFFSETS_MAX = 1000

/** Notes which records the build of a stream puts into its state, so that a replay does not add them again. */
export class RebuiltRanges {
  #rejected: { topic: string; partition: number; offset: number }[] | undefined = []

  add(rejections: readonly Rejection[]): void {
    if ((this.#rejected?.length ?? Infinity) + rejections.length > OFFSETS_MAX) this.#rejected = undefined
    this.#rejected?.push(...rejections.map(({ portion, offset }) => ({ ...portion.partition.place, offset })))
  }

  /** `leftOut` has the topics whose rejected records the build has left out. */
  between(
    starts: readonly SavedPartition[],
    ends: readonly SavedPartition[],
    leftOut: ReadonlySet<string> | undefined
  ): RebuiltRange[] {
    return starts.flatMap(({ topic, partition, role, offset: from }) => {
      const isHere = (other: { topic: string; partition: number }) =>
        other.topic === topic && other.partition === partition
      const to = ends.find((end) => isHere(end) && end.role === role)?.offset ?? from
      const rejected = this.#rejected?.filter(isHere).map(({ offset }) => offset) ?? null
      return to > from ? { topic, partition, from, to, rejected, leavesOut: leftOut?.has(topic) } : []
    })
  }
}
