import { Offset } from '@gregor/base'
import {
  attributesOf,
  ControlRecordType,
  isControl,
  isTransactional,
  maxTimestampOf,
  readBatchHeader
} from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { abortedFrom } from '../index/transaction-index.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { loadTransactionIndex } from '../producers/aborted-transactions.ts'
import { readEndMarker } from '../producers/track-producer.ts'
import { loadMaxTimestamp } from '../segment/resume-segment.ts'
import type { Segment } from '../segment/segment.ts'
import type { AbortedTransaction } from '../types.ts'

export type IndexToRepair = 'time' | 'transactions'
export type RepairIndex = (segment: Segment, kind: IndexToRepair) => Promise<void>

/** What the batches show about an abort marker. Retention or compaction may have removed the first records. */
interface Abort {
  readonly producerId: number
  /** The producer's previous marker, or -1 if none was seen. */
  readonly after: number
  /** The transaction's first remaining batch, or undefined if none was seen. */
  readonly firstSeen: number | undefined
  /** The first batch of the oldest transaction that is still open after the marker. */
  readonly oldestOpen: number
}

interface Progress {
  /** All batches below this offset have been noted and have valid checksums. */
  readonly endOffset: number
  readonly isWhole: boolean
  /** Returns false once the segment has been truncated, removed or replaced. */
  readonly isStable: () => boolean
}

/**
 * Compares the batches that the scrubber reads with the index entries that a lookup has to trust: the aborted
 * transactions, and the largest timestamp of a segment. Lookups verify all other entries themselves.
 */
export class IndexCheck {
  readonly #state: LogState
  readonly #services: LogServices
  readonly #repair: RepairIndex
  /** The first batch of each open transaction, by producer id. The offsets ascend. */
  readonly #open = new Map<number, number>()
  readonly #lastMarkers = new Map<number, number>()
  /** The abort markers that have not been compared yet, by offset. */
  readonly #aborts = new Map<number, Abort>()
  #segment!: Segment
  /** Infinity once the segment's transaction index has been rebuilt, or cannot be read. */
  #comparedOffset = 0
  #largestMs = -1

  constructor(state: LogState, services: LogServices, repair: RepairIndex) {
    this.#state = state
    this.#services = services
    this.#repair = repair
  }

  /** `follows` is false if batches before this segment were skipped or have changed. */
  begin(segment: Segment, { follows }: { readonly follows: boolean }): void {
    if (!follows) for (const known of [this.#open, this.#lastMarkers]) known.clear()
    this.#aborts.clear()
    this.#segment = segment
    this.#comparedOffset = segment.baseOffset
    this.#largestMs = -1
  }

  /** Takes each batch in order. A batch that is too large to be a marker needs only its header. */
  note(batch: Buffer): void {
    this.#largestMs = Math.max(this.#largestMs, maxTimestampOf(batch))
    if (!isTransactional(attributesOf(batch))) return
    const header = readBatchHeader(batch)
    const { producerId, baseOffset } = header
    const firstSeen = this.#open.get(producerId)
    if (!isControl(header.attributes)) return void this.#open.set(producerId, firstSeen ?? baseOffset)
    this.#open.delete(producerId)
    const type = readEndMarker(batch, header)?.type
    if (type === undefined) return
    const after = this.#lastMarkers.get(producerId) ?? -1
    this.#lastMarkers.set(producerId, baseOffset)
    if (type !== ControlRecordType.ABORT || this.#comparedOffset === Infinity) return
    const oldestOpen = this.#open.values().next().value ?? Infinity
    this.#aborts.set(baseOffset, { producerId, after, firstSeen, oldestOpen })
  }

  /** Repairs an index that contradicts the batches that were noted. */
  async compare({ endOffset, isWhole, isStable }: Progress): Promise<void> {
    const [state, services, segment] = [this.#state, this.#services, this.#segment]
    if (this.#comparedOffset === Infinity && !isWhole) return
    const isClosed = isWhole && segment !== activeSegment(state)
    try {
      if (isStable() && isClosed && (await loadMaxTimestamp(services, segment)) !== this.#largestMs && isStable())
        await this.#repair(segment, 'time')
      if (isStable() && isClosed && segment.timeIndex.isRebuilt) await this.#repair(segment, 'time')
      while (isStable() && segment.transactionIndex.loaded === undefined)
        await loadTransactionIndex(state, services, segment)
    } catch (error) {
      if (!isStable()) return
      if (error instanceof CorruptLogError) throw error
      // An unreadable index must not end the round for the other segments.
      services.logger.warn({ segment: segment.path, error }, 'cannot read an index to check it')
      this.#comparedOffset = Infinity
    }
    if (!isStable() || this.#comparedOffset >= endOffset) return
    const agrees = !segment.transactionIndex.isRebuilt && this.#agreesBelow(endOffset)
    this.#aborts.clear()
    this.#comparedOffset = agrees ? endOffset : Infinity
    if (!agrees) await this.#repair(segment, 'transactions')
  }

  #agreesBelow(endOffset: number): boolean {
    for (const entry of abortedFrom(this.#segment.transactionIndex, Offset(this.#comparedOffset))) {
      if (entry.lastOffset >= endOffset) break
      if (!describes(entry, this.#aborts.get(entry.lastOffset))) return false
      this.#aborts.delete(entry.lastOffset)
    }
    // A marker needs no entry if its transaction has no records.
    return Array.from(this.#aborts.values()).every(({ firstSeen }) => firstSeen === undefined)
  }
}

/** Whether an entry hides exactly the remaining records of its transaction, and does not end a search too early. */
function describes(
  { producerId, firstOffset, lastStableOffset }: AbortedTransaction,
  abort: Abort | undefined
): boolean {
  if (abort?.producerId !== producerId) return false
  const { after, firstSeen = Infinity, oldestOpen } = abort
  return firstOffset > after && firstOffset <= firstSeen && lastStableOffset <= oldestOpen
}
