import { NO_EPOCH, type Scheduler } from '@gregor/base'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { AppendEntry, Replicas } from '../types.ts'

const CHECK_INTERVAL_MS = 5
/** A resumed request adds to the backlog only after the check, so each check resumes a limited number of bytes. */
const RESUMED_BYTES_MAX = 4 * 1024 * 1024

interface Waiting {
  readonly entries: readonly AppendEntry[]
  readonly resume: () => void
}

/**
 * Delays requests while their disk has a backlog. A producer with acks=0 never waits for a response, so it would
 * otherwise fill the memory for unwritten records, and the logs would reject records that it does not send again.
 */
export class DiskWaits {
  readonly #scheduler: Scheduler
  readonly #partitions: HostedPartitions
  /** In order of arrival. A check is scheduled whenever this is not empty. */
  readonly #waiting = new Set<Waiting>()

  constructor(scheduler: Scheduler, partitions: HostedPartitions) {
    this.#scheduler = scheduler
    this.#partitions = partitions
  }

  readonly wait: Replicas['waitForDisk'] = (entries) => {
    if (!entries.some(this.#hasBacklog)) return undefined
    if (this.#waiting.size === 0) this.#scheduler.after(CHECK_INTERVAL_MS, this.#check)
    return new Promise((resume) => {
      this.#waiting.add({ entries, resume })
    })
  }

  /** An entry that will be rejected does not wait, because the rejection makes the producer look for a new leader. */
  readonly #hasBacklog = ({ topicId, partition }: AppendEntry): boolean => {
    const led = this.#partitions.findLed(topicId, partition, NO_EPOCH)
    return led.ok && led.log.hasWriteBacklog && led.log.room !== 'full'
  }

  readonly #check = (): void => {
    let bytes = 0
    for (const waiting of this.#waiting) {
      if (waiting.entries.some(this.#hasBacklog)) continue
      this.#waiting.delete(waiting)
      waiting.resume()
      for (const { records } of waiting.entries) bytes += records.length
      if (bytes >= RESUMED_BYTES_MAX) break
    }
    if (this.#waiting.size > 0) this.#scheduler.after(CHECK_INTERVAL_MS, this.#check)
  }
}
