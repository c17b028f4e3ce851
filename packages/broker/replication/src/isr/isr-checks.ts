import type { Timer } from '@gregor/base'
import type { ReplicationContext } from '../context.ts'

/** A led partition, as far as its in-sync replicas are concerned. */
export interface CheckedIsr {
  /** Whether a member of the ISR is behind. */
  readonly hasLaggingFollowers: boolean
  maybeShrinkIsr(): void
  /** Does everything that is due: removes, adds and stops waiting for followers. */
  reviewIsr(): void
}

/**
 * Checks the ISRs of led partitions by time: those with followers that are behind, and those that need a review soon. One
 * timer serves all partitions of either kind.
 */
export class IsrChecks {
  readonly #context: ReplicationContext
  readonly #lagging = new Set<CheckedIsr>()
  readonly #toReview = new Set<CheckedIsr>()
  #laggingTimer: Timer | undefined
  #reviewTimer: Timer | undefined
  #closed = false

  constructor(context: ReplicationContext) {
    this.#context = context
  }

  /** Followers in the ISR may be behind now: if that lasts, they leave the ISR. */
  watchLaggingFollowers(partition: CheckedIsr): void {
    if (this.#closed || this.#lagging.has(partition)) return
    this.#lagging.add(partition)
    this.#laggingTimer ??= this.#startLaggingTimer()
  }

  /** Reviews the ISR after a short pause: the controller refused a change, or writes wait for a follower that may not come. */
  checkSoon(partition: CheckedIsr): void {
    if (this.#closed) return
    this.#toReview.add(partition)
    const { scheduler, limits } = this.#context
    this.#reviewTimer ??= scheduler.after(limits.isrRetryMs, () => this.#review())
  }

  /** This broker no longer leads the partition. */
  forget(partition: CheckedIsr): void {
    this.#lagging.delete(partition)
    this.#toReview.delete(partition)
  }

  close(): void {
    this.#closed = true
    this.#laggingTimer?.cancel()
    this.#reviewTimer?.cancel()
  }

  #startLaggingTimer(): Timer {
    const { scheduler, config } = this.#context
    return scheduler.after(config['replica.lag.time.max.ms'] / 2, () => this.#checkLagging())
  }

  #checkLagging(): void {
    for (const partition of this.#lagging) {
      partition.maybeShrinkIsr()
      if (!partition.hasLaggingFollowers) this.#lagging.delete(partition)
    }
    this.#laggingTimer = this.#lagging.size === 0 ? undefined : this.#startLaggingTimer()
  }

  #review(): void {
    this.#reviewTimer = undefined
    const partitions = [...this.#toReview]
    this.#toReview.clear()
    for (const partition of partitions) partition.reviewIsr()
  }
}
