import type { Offset, ProducerId } from '@gregor/base'

/** An aborted transaction. Its records are hidden from read_committed consumers. */
export interface AbortedTransaction {
  readonly producerId: ProducerId
  /** Offset of the transaction's first record in this partition. */
  readonly firstOffset: Offset
  /** Offset of the transaction's end marker. */
  readonly lastOffset: Offset
  /** The last stable offset after the marker was appended. */
  readonly lastStableOffset: Offset
}
