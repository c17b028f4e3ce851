import { groupBy } from '@gregor/base'
import type { ChildContext } from '@gregor/runtime/child'
import { askBroker, type UpstreamProgress } from '../calls.ts'
import type { QueryKind } from '../query-config.ts'
import type { InputPartition } from './input-partition.ts'
import type { Watermark } from './watermark.ts'

/** The time allowed for rows from an upstream query to arrive, possibly via intermediate queries. */
const IN_TRANSIT_MS = 2000

interface Answer extends UpstreamProgress {
  readonly atMs: number
  /** The newest time that each partition had when the question was asked. */
  readonly newestMs: ReadonlyMap<InputPartition, number>
}

/**
 * Reports idle partitions to the watermark. The output of an upstream query counts as idle only while that query is up
 * to date. If it is paused or lagging, more rows will follow, and their windows must stay open. For the same reason, a
 * stream's watermark passes a time in merged output only after the upstream query has caught up.
 */
export class SilenceWatch {
  /** The inputs whose query was not up to date at the last answer. */
  readonly lateTopics = new Set<string>()
  readonly #context: ChildContext
  readonly #watermark: Watermark<InputPartition>
  readonly #kind: QueryKind
  /** The last response for each topic, or null if no query writes to that topic. */
  readonly #upstream = new Map<string, Answer | null>()

  constructor(context: ChildContext, watermark: Watermark<InputPartition>, kind: QueryKind) {
    this.#kind = kind
    this.#context = context
    this.#watermark = watermark
  }

  update(partitions: readonly InputPartition[]): void {
    const timed = partitions.filter(({ input }) => input.eventTime !== undefined)
    for (const [topic, own] of groupBy(timed, ({ place }) => place.topic)) {
      const upstream = this.#upstream.get(topic)
      if (upstream === null || upstream?.isCurrent) this.lateTopics.delete(topic)
      else if (Number.isFinite(upstream?.atMs)) this.lateTopics.add(topic)
      if (upstream === null) {
        for (const partition of own) {
          this.#watermark.limit(partition, Infinity)
          if (!partition.hasBuffered) this.#watermark.noteSilence(partition, partition.endSeenAtMs)
        }
      } else if (upstream === undefined) {
        if (this.#kind === 'stream') for (const partition of own) this.#watermark.limit(partition, -Infinity)
        this.#ask(topic, own)
      } else if (this.#apply(upstream, own)) this.#ask(topic, own)
    }
  }

  /** Returns false while the rows that the answer covers may still be on their way. */
  #apply(
    { atMs, isCurrent, watermarkMs, mergesPartitions, newestMs }: Answer,
    own: readonly InputPartition[]
  ): boolean {
    const waits = mergesPartitions && this.#kind === 'stream'
    if (!waits) for (const partition of own) this.#watermark.limit(partition, Infinity)
    const confirmed = own.filter(({ caughtUpAtMs }) => caughtUpAtMs >= atMs + IN_TRANSIT_MS)
    if (confirmed.length < own.length && this.#nowMs() < atMs + 2 * IN_TRANSIT_MS) return false
    for (const partition of confirmed) {
      if (isCurrent && waits) this.#watermark.limit(partition, newestMs.get(partition) ?? -Infinity)
      if (!isCurrent) this.#watermark.noteActivity(partition, this.#nowMs())
      else if (!partition.hasBuffered) this.#watermark.noteSilence(partition, atMs, watermarkMs ?? undefined)
    }
    return true
  }

  /**
   * The request may involve another broker, so steps do not wait for it. Until the response arrives, the topic does not
   * count as idle.
   */
  #ask(topic: string, own: readonly InputPartition[]): void {
    const unknown = { isCurrent: false, watermarkMs: null, mergesPartitions: true }
    const newestMs = new Map(own.map((partition) => [partition, this.#watermark.newestOf(partition)]))
    this.#upstream.set(topic, { ...unknown, newestMs, atMs: Infinity })
    void askBroker(this.#context, 'sql.upstream', { topic })
      .catch(() => unknown)
      .then((progress) => this.#upstream.set(topic, progress && { ...progress, newestMs, atMs: this.#nowMs() }))
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs()
  }
}
