import type { BrokerId } from '@gregor/base'
import {
  type MetadataDelta,
  type MetadataImage,
  type PartitionImage,
  type Reassignment,
  replicasWhileMoving
} from '@gregor/metadata'
import { type Checker, type ObservedNode, Violation } from '../../types.ts'
import { nameOf } from '../partitions/history.ts'
import { minInsyncReplicasOf } from './min-insync-replicas.ts'

/**
 * P16: the controller may remove replicas in only two cases. In the first case, the remaining replicas have every
 * committed record, and enough replicas remain to accept writes. In the second case, the reassignment that added the
 * replicas is cancelled. A removal always bumps the leader epoch.
 */
export class MoveRules implements Checker {
  /** The highest metadata index checked so far. Each index is checked on the first node that applies it. */
  #index = 0
  /** The reassignments that are in progress at `#index`. */
  readonly #moving = new Map<string, Reassignment>()

  applied(_node: ObservedNode, { partitions }: MetadataDelta, image: MetadataImage): void {
    if (image.appliedIndex <= this.#index) return
    this.#index = image.appliedIndex
    for (const { before, after } of partitions) {
      const key = `${after.topicId} ${after.partition}`
      const was = this.#moving.get(key)
      const is = image.reassignment(after.topicId, after.partition)
      if (is === undefined) this.#moving.delete(key)
      else this.#moving.set(key, is)
      if (before !== undefined) checkStep({ before, after, original: was?.original ?? before.replicas, is, image })
    }
  }
}

interface Step {
  readonly before: PartitionImage
  readonly after: PartitionImage
  /** The replicas before the current reassignment, if there is one. */
  readonly original: readonly BrokerId[]
  readonly is: Reassignment | undefined
  readonly image: MetadataImage
}

function checkStep({ before, after, original, is, image }: Step): void {
  const left = before.replicas.filter((broker) => !after.replicas.includes(broker))
  if (left.length > 0 && after.leaderEpoch === before.leaderEpoch) {
    throw violation(after, `lost its replicas on [${left.join()}] within leader epoch ${after.leaderEpoch}`)
  }
  if (is !== undefined) {
    if (is.original.join() !== original.join()) {
      throw violation(after, `moves from [${is.original.join()}], but had [${original.join()}] before`)
    }
    if (after.replicas.join() === replicasWhileMoving(is).join()) return
    throw violation(
      after,
      `is moving from [${original.join()}] to [${is.target.join()}], but has the replicas [${after.replicas.join()}]`
    )
  }
  const { replicas, isr } = after
  const added = replicas.filter((broker) => !original.includes(broker))
  if (added.length === 0 && replicas.length === original.length) return
  const needed = replicas.length < original.length ? replicas : added
  const outOfSync = needed.filter((broker) => !isr.includes(broker))
  const enough = Math.max(1, Math.min(replicas.length, minInsyncReplicasOf(after, image)))
  if (outOfSync.length === 0 && isr.length >= enough) return
  const moved = `has moved from [${original.join()}] to [${replicas.join()}]`
  throw violation(after, `${moved} with ISR [${isr.join()}], but writes need ${enough}`)
}

function violation(partition: PartitionImage, what: string): Violation {
  return new Violation('P16', `${nameOf(partition)} ${what}`)
}
