import type { PartitionOnset } from '@gregor/console-api'
import type { MetadataDelta, MetadataImage, PartitionImage } from '@gregor/metadata'

const isIntact = ({ leader, isr, replicas }: PartitionImage): boolean => leader >= 0 && isr.length >= replicas.length

/**
 * Tracks the times at which partitions lost replicas and brokers were fenced, because the metadata does not include
 * these times. In a healthy cluster, there is nothing to track.
 */
export class Onsets {
  /** Each change replaces the partition object in the image, so entries for deleted topics are garbage-collected. */
  readonly partitions = new WeakMap<PartitionImage, PartitionOnset>()
  readonly fencedMs = new Map<number, number>()

  apply(
    delta: Pick<MetadataDelta, 'partitions' | 'brokers'>,
    image: Pick<MetadataImage, 'brokers'>,
    nowMs: number
  ): void {
    for (const { before, after } of delta.partitions) {
      if (!isIntact(after)) this.partitions.set(after, this.#onsetOf(before, after, nowMs))
    }
    for (const id of delta.brokers) {
      if (image.brokers.get(id)?.fenced !== true) this.fencedMs.delete(id)
      else if (!this.fencedMs.has(id)) this.fencedMs.set(id, nowMs)
    }
  }

  #onsetOf(before: PartitionImage | undefined, after: PartitionImage, nowMs: number): PartitionOnset {
    if (before === undefined || isIntact(before)) return { lackingMs: nowMs, worseMs: nowMs }
    const isWorse = after.isr.length < before.isr.length || (after.leader < 0 && before.leader >= 0)
    return { ...this.partitions.get(before), ...(isWorse && { worseMs: nowMs }) }
  }
}
