import { NO_EPOCH } from '@gregor/base'
import type { ReplicationContext } from '../context.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { AppendEntry, Replicas } from '../types.ts'

const CHECK_INTERVAL_MS = 5
/** A resumed request adds to the backlog only after the check, so each check resumes a limited number of bytes. */
export const RESUMED_BYTES_MAX = 4 * 1024 * 1024
/** A smaller request counts as this large, because the requests behind it on its connection also resume. */
const REQUEST_BYTES_MIN = 256 * 1024
/** Requests stop waiting for a backlog that lasts this long, because they hold memory that other log dirs need. */
const BACKLOG_MS_MAX = 10_000

interface Waiting {
  readonly entries: readonly AppendEntry[]
  readonly resume: () => void
}

/**
 * Delays produce requests while their disk has a backlog. Fast producers would otherwise fill the memory for unwritten
 * records, and the logs would reject their batches. With acks=0 or retries=0, those batches would be lost.
 */
export class DiskWaits {
  readonly #context: ReplicationContext
  readonly #partitions: HostedPartitions
  /** In order of arrival. A check is scheduled whenever this is not empty. */
  readonly #waiting = new Set<Waiting>()
  readonly #backlogStartMsByDir = new Map<string, number>()

  constructor(context: ReplicationContext, partitions: HostedPartitions) {
    this.#context = context
    this.#partitions = partitions
  }

  readonly wait: Replicas['waitForDisk'] = (entries) => {
    if (!entries.some(this.#mustWait)) return undefined
    if (this.#waiting.size === 0) this.#context.scheduler.after(CHECK_INTERVAL_MS, this.#check)
    return new Promise((resume) => {
      this.#waiting.add({ entries, resume })
    })
  }

  /** An entry that will be rejected does not wait, because the rejection makes the producer look for a new leader. */
  readonly #mustWait = ({ topicId, partition }: AppendEntry): boolean => {
    const led = this.#partitions.findLed(topicId, partition, NO_EPOCH)
    if (!led.ok) return false
    const { dir, hasWriteBacklog, room } = led.log
    if (!hasWriteBacklog || room === 'full') {
      this.#backlogStartMsByDir.delete(dir)
      return false
    }
    const nowMs = this.#context.clock.monotonicMs()
    const startMs = this.#backlogStartMsByDir.get(dir) ?? nowMs
    this.#backlogStartMsByDir.set(dir, startMs)
    return nowMs - startMs < BACKLOG_MS_MAX
  }

  readonly #check = (): void => {
    let bytes = 0
    for (const waiting of this.#waiting) {
      if (waiting.entries.some(this.#mustWait)) continue
      this.#waiting.delete(waiting)
      waiting.resume()
      const requestBytes = waiting.entries.reduce((sum, { records }) => sum + records.length, 0)
      bytes += Math.max(requestBytes, REQUEST_BYTES_MIN)
      if (bytes >= RESUMED_BYTES_MAX) break
    }
    if (this.#waiting.size > 0) this.#context.scheduler.after(CHECK_INTERVAL_MS, this.#check)
  }
}
