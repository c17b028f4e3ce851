import type { BrokerId } from '@gregor/base'
import { type MetadataDelta, type MetadataImage, type PartitionImage, removingReplicas } from '@gregor/metadata'
import { handPlaced } from '../core/balance/hand-placed.ts'
import type { Copy } from '../core/balance/next-moves.ts'
import { isDraining } from '../core/draining.ts'

export type PartitionKey = `${string} ${number}`

export const keyOf = ({ topicId, partition }: Pick<PartitionImage, 'topicId' | 'partition'>): PartitionKey =>
  `${topicId} ${partition}`

interface OwnMove {
  readonly copy: Copy
  readonly target: readonly BrokerId[]
  /** Whether the metadata has shown the reassignment yet. */
  isStarted: boolean
}

/** Distinguishes the balancer's own moves from those started by operators and other tools. */
export class MoveLedger {
  readonly #own = new Map<PartitionKey, OwnMove>()

  /**
   * Adopts the moves that earlier balancers started. A manually placed replica is moved only if its broker is draining
   * or dead.
   */
  constructor(image: MetadataImage, wallMs: number) {
    const mayLeave = (id: BrokerId): boolean => isDraining(image, id) || image.brokers.get(id)?.fenced !== false
    for (const [topicId, moving] of image.reassignments) {
      const isByHand = handPlaced(image, topicId, wallMs)
      for (const [partition, move] of moving) {
        const isOwn = !isByHand(partition) || removingReplicas(move).some(mayLeave)
        if (isOwn)
          this.#own.set(keyOf({ topicId, partition }), { copy: unknownCopy, target: move.target, isStarted: true })
      }
    }
  }

  get running(): readonly Copy[] {
    return Array.from(this.#own.values(), ({ copy }) => copy)
  }

  begin(key: PartitionKey, target: readonly BrokerId[], copy: Copy): void {
    this.#own.set(key, { copy, target, isStarted: false })
  }

  /** Called if the controller either rejected the move or completed it immediately. */
  end(key: PartitionKey): void {
    this.#own.delete(key)
  }

  isOwn(key: PartitionKey): boolean {
    return this.#own.has(key)
  }

  /** Whether any reassignment in progress was started by someone other than the balancer. */
  hasForeign(image: MetadataImage): boolean {
    for (const [topicId, moving] of image.reassignments) {
      for (const partition of moving.keys()) if (!this.#own.has(keyOf({ topicId, partition }))) return true
    }
    return false
  }

  /**
   * Returns whether any move has ended, and whether anything other than the balancer has changed a partition. A move
   * stops being the balancer's own when someone else changes its target.
   */
  note(delta: MetadataDelta, image: MetadataImage): { readonly ended: boolean; readonly foreign: boolean } {
    let [ended, foreign] = [false, false]
    for (const { before, after } of delta.partitions) {
      if (before === undefined) {
        foreign = true
        continue
      }
      const key = keyOf(after)
      const own = this.#own.get(key)
      const move = image.reassignment(after.topicId, after.partition)
      const hasNewReplicas = before.replicas.join() !== after.replicas.join()
      if (own === undefined) {
        foreign ||= hasNewReplicas
        ended ||= hasNewReplicas && move === undefined
      } else if (move === undefined) {
        // A move can end without a change to the replica list.
        if (hasNewReplicas || own.isStarted) ended = this.#own.delete(key)
      } else if (move.target.join() === own.target.join()) {
        own.isStarted = true
      } else {
        this.#own.delete(key)
        foreign = true
      }
    }
    for (const { id, partitions } of delta.removedTopics) {
      for (const { partition } of partitions) ended = this.#own.delete(keyOf({ topicId: id, partition })) || ended
    }
    return { ended, foreign }
  }
}

const unknownCopy = { from: -1, to: -1, bytes: 0 } as Copy
