import type { Timer } from '@gregor/base'
import type { ReplicationContext } from '../context.ts'

export interface CheckedIsr {
  readonly hasLaggingFollowers: boolean
  maybeShrinkIsr(): void
  /** Performs all ISR work that is due: removing and adding followers, and ending any waits that have expired. */
  reviewIsr(): void
}

/** Runs the scheduled ISR checks for the partitions that this broker leads. Lag checks have a separate timer. */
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

  /**
   * Starts watching a partition whose in-sync followers may be lagging. If a follower keeps lagging, it is removed from
   * the ISR.
   */
  watchLaggingFollowers(partition: CheckedIsr): void {
    if (this.#closed || this.#lagging.has(partition)) return
    this.#lagging.add(partition)
    this.#laggingTimer ??= this.#startLaggingTimer()
  }

  /** Schedules an ISR review soon, for example because a change was rejected or writes are waiting for a follower. */
  checkSoon(partition: CheckedIsr): void {
    if (this.#closed) return
    this.#toReview.add(partition)
    const { scheduler, limits } = this.#context
    this.#reviewTimer ??= scheduler.after(limits.isrRetryMs, () => this.#review())
  }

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
