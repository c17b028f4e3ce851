import type { ChildContext } from '@gregor/runtime/child'
import { askBroker, type UpstreamProgress } from '../calls.ts'
import type { InputPartition } from './input-partition.ts'
import type { Watermark } from './watermark.ts'

/** The time allowed for rows from an upstream query to arrive, possibly via intermediate queries. */
const IN_TRANSIT_MS = 2000

/**
 * Reports idle partitions to the watermark. The output of an upstream query counts as idle only while that query is up
 * to date. If it is paused or lagging, more rows will follow, and their windows must stay open.
 */
export class SilenceWatch {
  readonly #context: ChildContext
  readonly #watermark: Watermark<InputPartition>
  /** The last response for each topic, or null if no query writes to that topic. */
  readonly #upstream = new Map<string, (UpstreamProgress & { readonly atMs: number }) | null>()

  constructor(context: ChildContext, watermark: Watermark<InputPartition>) {
    this.#context = context
    this.#watermark = watermark
  }

  update(partitions: readonly InputPartition[]): void {
    const atEnd = partitions.filter(({ input, hasBuffered }) => input.eventTime !== undefined && !hasBuffered)
    for (const topic of new Set(atEnd.map(({ place }) => place.topic))) {
      const own = atEnd.filter(({ place }) => place.topic === topic)
      const upstream = this.#upstream.get(topic)
      if (upstream === null) {
        for (const partition of own) this.#watermark.noteSilence(partition, partition.endSeenAtMs)
        continue
      }
      if (upstream !== undefined) {
        const confirmed = own.filter(({ endSeenAtMs }) => endSeenAtMs >= upstream.atMs + IN_TRANSIT_MS)
        if (confirmed.length < own.length && this.#nowMs() < upstream.atMs + 2 * IN_TRANSIT_MS) continue
        for (const partition of confirmed) {
          if (upstream.isCurrent)
            this.#watermark.noteSilence(partition, upstream.atMs, upstream.watermarkMs ?? undefined)
          else this.#watermark.noteActivity(partition, this.#nowMs())
        }
      }
      this.#ask(topic)
    }
  }

  /**
   * The request may involve another broker, so steps do not wait for it. Until the response arrives, the topic does not
   * count as idle.
   */
  #ask(topic: string): void {
    const unknown = { isCurrent: false, watermarkMs: null }
    this.#upstream.set(topic, { ...unknown, atMs: Infinity })
    void askBroker(this.#context, 'sql.upstream', { topic })
      .catch(() => unknown)
      .then((progress) => this.#upstream.set(topic, progress && { ...progress, atMs: this.#nowMs() }))
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs()
  }
}
