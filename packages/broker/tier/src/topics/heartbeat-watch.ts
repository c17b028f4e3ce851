import { NO_BROKER, type Timer } from '@gregor/base'
import { isTieredTopic } from '@gregor/metadata'
import { readHeartbeat } from './notes.ts'
import type { TopicPorts } from './ports.ts'
import { roundMsOf } from './topic-keeper.ts'

/** The number of heartbeats that the controller may miss. */
const MISSED_MAX = 4

/**
 * Checks that the active controller writes to the same bucket as this node. Nothing else would notice a dedicated
 * controller with a wrong bucket, prefix or key, until a restore found no topics.
 */
export class HeartbeatWatch {
  problem: string | undefined
  readonly #ports: TopicPorts
  #seen: { readonly leaderId: number; readonly writtenMs: number | undefined; readonly sinceMs: number } | undefined
  #timer: Timer | undefined
  #isClosed = false

  constructor(ports: TopicPorts) {
    this.#ports = ports
    this.#checkLater()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #checkLater(): void {
    if (this.#isClosed) return
    this.#timer = this.#ports.scheduler.after(roundMsOf(this.#ports), () => {
      // If this node cannot read the bucket, its partitions report that.
      void this.#check()
        .catch(() => this.#reset())
        .then(() => this.#checkLater())
    })
  }

  #reset(): void {
    this.#seen = this.problem = undefined
  }

  async #check(): Promise<void> {
    const { controller, prefix, clock, logger } = this.#ports
    const { image, leaderId } = controller
    // The health checks compare the settings of brokers directly.
    if (leaderId === NO_BROKER || image.brokers.has(leaderId)) return this.#reset()
    if (![...image.topics.values()].some(({ name }) => isTieredTopic(image, name))) return this.#reset()
    const { writtenMs, everyMs = 0 } = (await readHeartbeat(prefix.bucket)) ?? {}
    const nowMs = clock.monotonicMs()
    if (this.#seen?.leaderId !== leaderId || this.#seen.writtenMs !== writtenMs) {
      this.problem = undefined
      this.#seen = { leaderId, writtenMs, sinceMs: nowMs }
    }
    if (
      this.problem !== undefined ||
      nowMs - this.#seen.sinceMs < MISSED_MAX * Math.max(everyMs, roundMsOf(this.#ports))
    )
      return
    this.problem = `the active controller, node ${leaderId}, does not write to this bucket, so a restore may not find all topics. Give that node the same gregor.tier.* settings as the brokers, and check its log`
    logger.warn({}, `tiered storage is incomplete: ${this.problem}`)
  }
}
