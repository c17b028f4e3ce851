import type { KafkaOffset, SinkContext } from '../../kit/index.ts'
import type { TopicLimits } from '../calls.ts'

const LIMITS_AGE_MS = 60_000
/** The time at which a partition was last up to date is stored this often within the topic's retention of deletes. */
const SAVES = 10

type Ports = Pick<SinkContext, 'id' | 'clock' | 'state' | 'report'> & {
  readonly limitsOf: (topic: string) => Promise<TopicLimits>
}

/**
 * Compaction removes a delete after `delete.retention.ms`, and leaves no trace of it. So the status names the topics in
 * which the sink was behind for that long, until a later read of the table has replaced the deletes.
 */
export class ExpiredDeletes {
  readonly #ports: Ports
  /** When the sink last had all records of each partition, by the key under which that is stored. */
  readonly #partitions = new Map<string, { readonly topic: string; currentAtMs: number }>()
  readonly #retentionsMs = new Map<string, number>()
  #loadedAtMs = -Infinity

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** The previous task may have lost the records that it read in its last `bufferMs`. */
  start(positions: readonly KafkaOffset[], bufferMs: number): void {
    const { clock, state } = this.#ports
    for (const { topic, partition, offset } of positions) {
      const key = `current:${topic}:${partition}`
      const saved = offset > 0 && state.get(key)
      this.#partitions.set(key, { topic, currentAtMs: saved ? Number(saved) - bufferMs : clock.wallMs() })
    }
  }

  /** `isCurrent` tells whether the sink has written all that a topic has. */
  async check(isCurrent: (topic: string) => boolean): Promise<void> {
    const { id, clock, state, report, limitsOf } = this.#ports
    const nowMs = clock.wallMs()
    if (nowMs - this.#loadedAtMs > LIMITS_AGE_MS) {
      this.#loadedAtMs = nowMs
      this.#retentionsMs.clear()
    }
    const changes = new Map<string, string | null>()
    for (const [key, own] of this.#partitions) {
      const { topic } = own
      // A topic that has been deleted has no limits.
      if (!this.#retentionsMs.has(topic))
        this.#retentionsMs.set(topic, (await limitsOf(topic).catch(() => undefined))?.deleteRetentionMs ?? Infinity)
      const retentionMs = this.#retentionsMs.get(topic)!
      const isExpired = nowMs - own.currentAtMs > retentionMs
      if (isExpired) changes.set(`expired:${id}:${topic}`, String(nowMs))
      if (isExpired || isCurrent(topic)) own.currentAtMs = nowMs
      const savedMs = Number(state.get(key) ?? 0)
      if (retentionMs === Infinity && savedMs > 0) changes.set(key, null)
      if (own.currentAtMs - savedMs > retentionMs / SAVES) changes.set(key, String(own.currentAtMs))
    }
    if (changes.size > 0) await state.put(changes)
    const topics = [...this.#retentionsMs.keys()].filter((topic) => state.get(`expired:${id}:${topic}`))
    report({ expiredDeletes: topics.join() || null })
  }

  /** Call this for the last record of a complete read. */
  async endRead(topic: string, timestamp: number): Promise<void> {
    const { id, state } = this.#ports
    const key = `expired:${id}:${topic}`
    if (timestamp > Number(state.get(key))) await state.put(new Map([[key, null]]))
  }
}
