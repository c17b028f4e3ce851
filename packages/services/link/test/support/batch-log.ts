import { baseOffsetOf, buildRecordBatch, lastOffsetOf, leaderEpochOf, type NewBatch, recordsOf } from '@gregor/protocol'

/** A log in memory, for both sides of a link. */
export class BatchLog {
  batches: Buffer[] = []
  start = 0
  end = 0
  /** The timestamp of the next records. */
  timestamp = 1
  /** Each leader epoch with its start offset. */
  epochs: [number, number][] = []

  get values(): string[] {
    return this.batches.flatMap((batch) =>
      Array.from(recordsOf(batch, { decompressedBytesMax: Infinity }), ({ value }) => String(value))
    )
  }

  add(batch: Buffer): void {
    if (leaderEpochOf(batch) > (this.epochs.at(-1)?.[0] ?? -1))
      this.epochs.push([leaderEpochOf(batch), baseOffsetOf(batch)])
    this.batches.push(batch)
    this.end = lastOffsetOf(batch) + 1
  }

  /** Appends one batch for each value, in the latest epoch. */
  write(values: readonly string[], options: Omit<NewBatch, 'records'> = {}): void {
    const leaderEpoch = this.epochs.at(-1)?.[0] ?? -1
    for (const value of values) {
      const records = [{ key: null, value: Buffer.from(value), timestamp: this.timestamp }]
      this.add(buildRecordBatch({ baseOffset: this.end, leaderEpoch, records, ...options }))
    }
  }

  truncate(offset: number): void {
    this.batches = this.batches.filter((batch) => lastOffsetOf(batch) < offset)
    this.epochs = this.epochs.filter(([, start]) => start < offset)
    this.end = offset
    this.start = Math.min(this.start, offset)
  }

  /** As in Kafka, the epochs before the log start are forgotten. */
  deleteBefore(offset: number): void {
    this.batches = this.batches.filter((batch) => lastOffsetOf(batch) >= offset)
    const kept = this.epochs.filter((_, index) => (this.epochs[index + 1]?.[1] ?? Infinity) > offset)
    this.epochs = kept.map(([epoch, start]) => [epoch, Math.max(start, offset)])
    this.start = offset
    this.end = Math.max(this.end, offset)
  }

  compactAway(...offsets: number[]): void {
    this.batches = this.batches.filter((batch) => !offsets.includes(baseOffsetOf(batch)))
  }

  /** The returned epoch is undefined if all epochs in the log are later than the requested one. */
  endOfEpoch(asked: number): { epoch: number | undefined; endOffset: number } {
    const next = this.epochs.find(([epoch]) => epoch > asked)
    return { epoch: this.epochs.findLast(([epoch]) => epoch <= asked)?.[0], endOffset: next?.[1] ?? this.end }
  }

  /** The result can end with a partial batch. */
  read(offset: number, upTo: number, maxBytes: number, isFirst: boolean): Buffer {
    const batches = this.batches.filter((batch) => lastOffsetOf(batch) >= offset && lastOffsetOf(batch) < upTo)
    const firstBytes = batches[0]?.length ?? 0
    if (!isFirst && firstBytes > maxBytes) return Buffer.alloc(0)
    const availableBytes = batches.reduce((sum, { length }) => sum + length, 0)
    return Buffer.concat(batches, Math.min(availableBytes, Math.max(maxBytes, firstBytes)))
  }
}
