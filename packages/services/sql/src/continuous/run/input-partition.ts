import { detachedCopy } from '@gregor/base'
import { type Fetched, FetchedRecords, type TopicPartition } from '@gregor/client'
import type { BatchHeader, KafkaRecord } from '@gregor/protocol'
import type { PlanInput } from '../plan/plan.ts'
import { type EpochMark, markAt, type ReadTrail, recordsEndingIn } from './read-trail.ts'

/**
 * Consecutive records from one fetch. The first and the last batch may include records outside the slice's offset
 * range.
 */
interface Slice {
  readonly place: TopicPartition
  readonly records: Pick<FetchedRecords, 'bytes' | 'batches' | 'fromOffset'>
  readonly endOffset: number
}

/** What one step reads from one partition. */
export interface Portion {
  readonly partition: InputPartition
  readonly slices: readonly Slice[]
  /** The record count. This is only an upper bound, because compaction leaves gaps inside batches. */
  readonly count: number
  readonly endOffset: number
}

export function* recordsOf({ slices }: Portion): Generator<KafkaRecord> {
  for (const { records, endOffset } of slices)
    for (const record of new FetchedRecords(records.bytes, records.batches, records.fromOffset))
      if (record.offset < endOffset) yield record
}

interface Fetch {
  readonly records: Pick<FetchedRecords, 'bytes' | 'batches'>
  readonly nextOffset: number
}

/** Fetched bytes are copied if the buffer that contains them is more than this many times their size. */
const RETAINED_RATIO_MAX = 2

/**
 * A partition can stay paused while others replay a backlog. Each of its small fetches would keep a large response in
 * memory for that long, without counting toward the buffer limit.
 */
const withoutResponse = (bytes: Buffer): Buffer =>
  bytes.buffer.byteLength > bytes.length * RETAINED_RATIO_MAX ? detachedCopy(bytes) : bytes

export interface PartitionStart {
  readonly partition: number
  readonly topicId: string
  readonly offset: number
  /** No record is read from this offset on. */
  readonly limit?: number | undefined
  readonly trail?: ReadTrail | undefined
}

/** The position in one partition of an input, and the records that are fetched but not yet processed. */
export class InputPartition {
  readonly input: PlanInput
  readonly place: TopicPartition
  readonly topicId: string
  /** The next offset to process. */
  position: number
  fetchOffset: number
  /** The monotonic start time of the last fetch that reached the end of the partition. */
  endSeenAtMs = -Infinity
  /** Everything that was written before this monotonic time has been processed. */
  caughtUpAtMs = -Infinity
  /** Whether the last fetch stopped before the end of the partition. */
  isCutShort = true
  bufferedBytes = 0
  /** The number of the last step that read from this partition. */
  servedIn = 0
  readonly limit: number
  /** These are the fields of the `ReadTrail`. */
  readonly first: number
  safeSinceMs: number
  isDoubtful: boolean
  #records: number
  #last: EpochMark | undefined
  /** Whether this task began with the partition's first record. */
  readonly isFirstReading: boolean
  #fetches: (Fetch & { readonly endSeenAtMs: number })[] = []

  constructor(input: PlanInput, { partition, topicId, offset, limit = Infinity, trail }: PartitionStart) {
    this.input = input
    this.place = { topic: input.table.topic, partition }
    this.topicId = topicId
    this.position = this.fetchOffset = offset
    this.limit = limit
    this.first = trail?.first ?? offset
    this.isFirstReading = this.first === offset
    this.safeSinceMs = trail?.safeSinceMs ?? 0
    this.isDoubtful = trail?.isDoubtful ?? false
    this.#records = trail?.records ?? 0
    this.#last = trail?.last
  }

  /** The trail up to the position. `wallOffsetMs` converts monotonic times. */
  trail(wallOffsetMs: number): ReadTrail {
    const safeSinceMs = Math.floor(Math.max(this.safeSinceMs, this.caughtUpAtMs + wallOffsetMs))
    return {
      first: this.first,
      records: this.#records,
      last: this.#last,
      safeSinceMs,
      isDoubtful: this.isDoubtful || undefined
    }
  }

  /** Like `ReadTrail.last` and `records`, but including the buffered records. */
  get lastFetched(): EpochMark | undefined {
    const fetch = this.#fetches.at(-1)
    return (fetch && markAt(fetch.records, this.fetchOffset)) ?? this.#last
  }

  get recordsFetched(): number {
    return this.#recordsUpTo(this.fetchOffset)
  }

  /** A partition that has reached its limit is no longer fetched. It counts as silent. */
  noteLimit(nowMs: number): void {
    if (this.fetchOffset < this.limit) return
    this.isCutShort = false
    this.endSeenAtMs = nowMs
  }

  get hasBuffered(): boolean {
    return this.position < this.fetchOffset
  }

  accept(fetch: Fetch & Pick<Fetched, 'highWatermark' | 'startedAtMs' | 'isCutShort'>): void {
    const nextOffset = Math.min(fetch.nextOffset, this.limit)
    const isEmpty = nextOffset === this.fetchOffset
    this.isCutShort = fetch.isCutShort && nextOffset < this.limit
    if (nextOffset >= fetch.highWatermark) this.endSeenAtMs = fetch.startedAtMs
    if (isEmpty && !this.hasBuffered) this.caughtUpAtMs = this.endSeenAtMs
    if (isEmpty) return
    const records = { bytes: withoutResponse(fetch.records.bytes), batches: fetch.records.batches }
    this.#fetches.push({ records, nextOffset, endSeenAtMs: this.endSeenAtMs })
    this.fetchOffset = nextOffset
    this.bufferedBytes += fetch.records.bytes.length
  }

  /** Returns up to `limit` records before the offset `before`, without moving the position. */
  peek(limit: number, before = Infinity): Portion {
    const until = Math.min(before, this.limit)
    const slices: Slice[] = []
    let [count, endOffset] = [0, this.position]
    for (const { records, nextOffset } of this.#fetches) {
      if (count >= limit || endOffset >= until) break
      const fromOffset = endOffset
      const batches: BatchHeader[] = []
      endOffset = Math.min(nextOffset, until)
      for (const batch of records.batches) {
        if (batch.baseOffset >= until) break
        if (batch.lastOffset < fromOffset) continue
        const first = Math.max(batch.baseOffset, fromOffset)
        const size = Math.min(batch.count, batch.lastOffset + 1 - first, until - first)
        const taken = Math.min(size, limit - count)
        if (taken > 0) batches.push(batch)
        count += taken
        if (taken === size) continue
        endOffset = first + taken
        break
      }
      if (batches.length > 0)
        slices.push({ place: this.place, records: { bytes: records.bytes, batches, fromOffset }, endOffset })
    }
    return { partition: this, slices, count, endOffset }
  }

  advanceTo(offset: number): void {
    const reached = this.#fetches.find(({ nextOffset }) => nextOffset >= offset)
    this.#last = (reached && markAt(reached.records, offset)) ?? this.#last
    this.#records = this.#recordsUpTo(offset)
    this.position = offset
    this.caughtUpAtMs =
      this.#fetches.findLast(({ nextOffset }) => nextOffset <= offset)?.endSeenAtMs ?? this.caughtUpAtMs
    this.#fetches = this.#fetches.filter(({ nextOffset }) => nextOffset > offset)
    this.bufferedBytes = this.#fetches.reduce((sum, { records }) => sum + records.bytes.length, 0)
  }

  #recordsUpTo(offset: number): number {
    let [records, from] = [this.#records, this.position]
    for (const fetch of this.#fetches) {
      if (from >= offset) break
      records += recordsEndingIn(fetch.records.batches, from, offset)
      from = fetch.nextOffset
    }
    return records
  }
}
