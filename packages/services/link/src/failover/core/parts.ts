import { type BatchHeader, isControl, isTransactional } from '@gregor/protocol'

interface Marker {
  readonly offset: number
  readonly epoch: number
  /** By the clock of the broker that wrote it. */
  readonly atMs: number
  readonly leaderEpoch: number
  /** The number of records outside transactions that were read before it. */
  readonly plainRecords: number
}

/** What one transaction has written to one log. */
export interface Part {
  readonly producerId: number
  /** The epoch and the first offset of its batches. Undefined if only its marker was read. */
  readonly data: { readonly epoch: number; readonly firstOffset: number } | undefined
  /** False if it may have batches before those that were read. */
  readonly isWhole: boolean
  records: number
  /** The timestamp of its last batch, which the producer has chosen. */
  stampedMs: number
  /** The time of the last marker before its last batch. */
  afterMs: number
  /** The time of the same producer's previous marker in this log. */
  readonly previousMs: number
  /** Undefined while the transaction is open. */
  marker?: Marker
}

/** Collects the committed and the open parts of a log from its batches. */
export class PartCollector {
  /** In the order of their markers. */
  readonly committed: Part[] = []
  plainRecords = 0
  readonly #open = new Map<number, Part>()
  readonly #previousMs = new Map<number, number>()
  readonly #isFromStart: boolean
  #markerMs = -Infinity

  constructor(isFromStart: boolean) {
    this.#isFromStart = isFromStart
  }

  get parts(): Part[] {
    return [...this.committed, ...this.#open.values()]
  }

  add(batch: BatchHeader, isCommit: boolean): void {
    const { producerId, producerEpoch: epoch, baseOffset: offset, maxTimestamp, attributes, leaderEpoch } = batch
    if (!isTransactional(attributes)) return void (this.plainRecords += isControl(attributes) ? 0 : batch.count)
    const isMarker = isControl(attributes)
    const part = this.#open.get(producerId) ?? {
      producerId,
      data: isMarker ? undefined : { epoch, firstOffset: offset },
      isWhole: this.#isFromStart || this.#previousMs.has(producerId) || (!isMarker && batch.baseSequence === 0),
      records: 0,
      stampedMs: -Infinity,
      afterMs: -Infinity,
      previousMs: this.#previousMs.get(producerId) ?? -Infinity
    }
    if (!isMarker) {
      Object.assign(part, { records: part.records + batch.count, stampedMs: maxTimestamp, afterMs: this.#markerMs })
      return void this.#open.set(producerId, part)
    }
    this.#open.delete(producerId)
    // Compaction replaces the first timestamp of an old marker, but not the largest one.
    this.#previousMs.set(producerId, (this.#markerMs = maxTimestamp))
    // A marker without records changes nothing for a reader. A coordinator may also write a marker twice.
    if (!isCommit || (part.data === undefined && part.isWhole)) return
    part.marker = { offset, epoch, atMs: maxTimestamp, leaderEpoch, plainRecords: this.plainRecords }
    this.committed.push(part)
  }
}
