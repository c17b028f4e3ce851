import { type Cluster, fetchAt, type FetchPosition, partitionText, unlessFailed } from '@gregor/client'
import { groupBy } from '@gregor/base'
import { isReadOnly, type Link, PROMOTION_EPOCHS, type PromotionPoint } from '@gregor/metadata'
import type { LinkPorts } from '../ports.ts'
import { lookUpOffsets } from './offsets/source-ends.ts'
import {
  forEachConcurrently,
  type MirrorTopic,
  mirrorTopics,
  type Problem,
  type Round,
  someOf,
  type Task
} from './task.ts'
import { presenceOf } from './vanished-topics.ts'

const FETCH_BYTES = 16 * 1024

/**
 * Detects producers that still write to the old source after a failover or a promotion. A record beyond the promotion
 * point is not enough evidence, because it may be an older record that the failover lost. A record is considered a new
 * write if its timestamp is after the failover or promotion, or if it was appended after this broker first saw the
 * partition again.
 */
export class FailoverWatch implements Task {
  readonly intervalMs = 2000
  readonly #ports: LinkPorts
  /** For each partition, the offset from which all records are known to have been written after the failover. */
  readonly #newFrom = new Map<string, number>()
  /**
   * The partitions that have received writes, each with the source's end offset at the time the writes were detected.
   */
  readonly #written = new Map<string, number>()

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  get writtenPartitions(): number {
    return this.#written.size
  }

  isNeeded(link: Link): boolean {
    const isNeeded = this.#failedOver(link).length > 0
    if (!isNeeded) for (const known of [this.#newFrom, this.#written]) known.clear()
    return isNeeded
  }

  async run({ link, source: { cluster } }: Round): Promise<Problem[]> {
    const failedOver = this.#failedOver(link)
    const metadata = await cluster.metadata(failedOver.map(({ topic }) => topic.name))
    const listed = new Map(metadata.topics.map((topic) => [topic.name, topic]))
    const watched = failedOver.filter(
      (found) => !['deleted', 'recreated'].includes(presenceOf(found, listed.get(found.topic.name)))
    )
    const names = new Set(watched.flatMap(({ topic }) => topic.partitions.map(partitionText)))
    for (const known of [this.#newFrom, this.#written])
      for (const name of known.keys()) if (!names.has(name)) known.delete(name)
    for (const [sinceMs, mirrors] of groupBy(watched, ({ mirror }) => mirror.sinceMs)) {
      const part = { ...metadata, topics: mirrors.flatMap(({ topic }) => listed.get(topic.name) ?? []) }
      const ends = await lookUpOffsets(cluster, part)
      const points = mirrors.flatMap(({ mirror, topic }) =>
        (mirror.promotionPoints ?? []).map((point, partition) => ({ ...point, topic: topic.name, partition }))
      )
      const isNew = (name: string): boolean => ends.has(name) && !this.#newFrom.has(name)
      const byTime = points.some((point) => isNew(partitionText(point)))
        ? await lookUpOffsets(cluster, part, sinceMs)
        : undefined
      await forEachConcurrently(points, async (point) => {
        const name = partitionText(point)
        const end = ends.get(name)
        const timed = byTime?.get(name) ?? -1
        if (end !== undefined) await this.#check(cluster, point, timed < 0 ? end : Math.min(timed, end), end)
      })
    }
    return this.#written.size === 0 ? [] : [writesProblem(link, [...this.#written.keys()].sort())]
  }

  async #check(cluster: Cluster, point: PromotionPoint & FetchPosition, newFrom: number, end: number): Promise<void> {
    const name = partitionText(point)
    const offset = Math.max(point.offset, Math.min(this.#newFrom.get(name) ?? newFrom, newFrom))
    this.#newFrom.set(name, offset)
    if (offset >= end) return void this.#written.delete(name)
    if (this.#written.get(name) === end) return
    const fetched = await unlessFailed(
      fetchAt(cluster, { ...point, offset }, { bytesMax: FETCH_BYTES, skipDeleted: true })
    )
    if (fetched === undefined) return
    // Markers are skipped, because the old source aborts the transactions that were left open. A batch with one of
    // this cluster's epochs shows that the old source has become a mirror of this cluster.
    const [batch] = fetched.records.batches
    if (batch !== undefined && batch.leaderEpoch < point.sourceEpoch + PROMOTION_EPOCHS) this.#written.set(name, end)
    else {
      this.#newFrom.set(name, batch === undefined ? fetched.nextOffset : end)
      if (batch !== undefined) this.#written.delete(name)
    }
  }

  #failedOver({ name }: Link): MirrorTopic[] {
    return [...mirrorTopics(this.#ports.image, name, (mirror) => !isReadOnly(mirror)).values()]
  }
}

const writesProblem = ({ name }: Link, partitions: readonly string[]): Problem => ({
  code: 'source-writes-after-failover',
  message: `The old source has accepted writes to ${someOf(partitions)} since this cluster took over. This cluster does not have those records.`,
  nextStep: `Move the remaining producers to this cluster. Then run \`gregor link reverse\` against the old source to save those records, or delete link ${name} to stop this check.`
})
