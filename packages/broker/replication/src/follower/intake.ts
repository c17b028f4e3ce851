import type { ReplicationContext } from '../context.ts'
import { isThrottled } from '../throttle/replication-throttles.ts'
import type { Following } from './following.ts'

/**
 * Limits the rate at which this broker replicates throttled partitions (KIP-73) by delaying acknowledgements. This
 * works because a leader sends more records for a partition only after the earlier ones are acknowledged.
 */
export class Intake {
  readonly #context: ReplicationContext
  readonly #held = new Set<Following>()

  constructor(context: ReplicationContext) {
    this.#context = context
  }

  /** Returns true if the acknowledgement has to wait. In that case, `resume` is called when it can be retried. */
  holds(following: Following, resume: () => void): boolean {
    const bytes = following.takenBytes
    if (bytes === 0) return false
    if (!this.#isLimited(following)) {
      following.takenBytes = 0
      this.#held.delete(following)
      return false
    }
    if (this.#held.has(following)) return true
    const { follower } = this.#context.throttles
    if (follower.isOpen) {
      following.takenBytes = 0
      follower.spend(bytes)
      return false
    }
    this.#held.add(following)
    follower.wait(() => {
      this.#held.delete(following)
      resume()
    })
    return true
  }

  /** A replica is in sync only when it has all records below the leader's high watermark. */
  #isLimited({ partition, committedEnd }: Following): boolean {
    const { self } = this.#context
    const { metadata, openLog, settings, index } = partition
    if (metadata.isr.includes(self.brokerId) || openLog.logEndOffset >= committedEnd) return false
    return isThrottled(settings['follower.replication.throttled.replicas'], index, self.brokerId)
  }
}
