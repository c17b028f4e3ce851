import { err, LeaderEpoch, NO_EPOCH, Offset, ok, ProducerId, TimestampMs } from '@gregor/base'
import {
  baseOffsetOf,
  buildEndTransactionBatch,
  buildRecordBatch,
  ErrorCode,
  lastOffsetOf,
  maxTimestampOf,
  type NewBatch,
  setBaseOffset
} from '@gregor/protocol'
import {
  type FetchEntry,
  type FetchOutcome,
  type FetchRequest,
  type LogWatcher,
  OffsetSpec,
  type Replicas
} from '@gregor/replication'

/** An in-memory partition. This broker leads it until a test changes the leader. */
export class MemoryLog {
  readonly topic: string
  batches: Buffer[] = []
  startOffset = 0
  retentionMs = 604_800_000
  endOffset = 0
  leaderEpoch = 1
  /** The log end offset when the current leader was elected. */
  #electedAt = 0
  #epochs = [{ epoch: 1, startOffset: Offset(0) }]
  leads = true
  reads = 0
  readonly watchers = new Set<LogWatcher>()
  readonly #aborted: NonNullable<FetchOutcome['aborted']>[number][] = []
  /** The first offset of each open transaction, by producer. */
  readonly #open = new Map<number, number>()

  constructor(topic: string) {
    this.topic = topic
  }

  append(batch: NewBatch | Buffer): void {
    if ('transactional' in batch && !this.#open.has(batch.producerId!))
      this.#open.set(batch.producerId!, this.endOffset)
    const bytes = Buffer.isBuffer(batch) ? batch : buildRecordBatch(batch)
    setBaseOffset(bytes, 0, this.endOffset)
    this.batches.push(bytes)
    this.endOffset = lastOffsetOf(bytes) + 1
    for (const watcher of this.watchers) watcher.moved()
  }

  endTransaction(producerId: number, outcome: 'commit' | 'abort'): void {
    const [firstOffset, lastOffset] = [Offset(this.#open.get(producerId)!), Offset(this.endOffset)]
    this.#open.delete(producerId)
    if (outcome === 'abort')
      this.#aborted.push({ producerId: ProducerId(producerId), firstOffset, lastOffset, lastStableOffset: lastOffset })
    const type = outcome === 'abort' ? 0 : 1
    this.append(buildEndTransactionBatch({ type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 0 }))
  }

  /** Removes a batch, as compaction would. */
  removeBatchAt(baseOffset: number): void {
    this.batches = this.batches.filter((batch) => baseOffsetOf(batch) !== baseOffset)
  }

  loseLeadership(): void {
    this.leads = false
    for (const watcher of this.watchers) watcher.lost()
  }

  /** Moves leadership to another broker and back. */
  changeLeader(): void {
    this.loseLeadership()
    this.beginEpoch()
    this.#electedAt = this.endOffset
    this.leads = true
  }

  /** Begins a leader epoch without a change of leader, as a reassignment does. */
  beginEpoch(): void {
    this.leaderEpoch += 2
    const earlier = this.#epochs.filter(({ startOffset }) => startOffset < this.endOffset)
    this.#epochs = [...earlier, { epoch: this.leaderEpoch, startOffset: Offset(this.endOffset) }]
  }

  /** Elects a replica that is missing every batch from `offset` onward. */
  electUnclean(offset: number): void {
    this.batches = this.batches.filter((batch) => baseOffsetOf(batch) < offset)
    this.endOffset = offset
    this.changeLeader()
  }

  readableEnd(readCommitted: boolean): Offset {
    return Offset(readCommitted ? Math.min(this.endOffset, ...this.#open.values()) : this.endOffset)
  }

  led(): ReturnType<Replicas['ledLog']> {
    if (!this.leads) return err(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const bounds = (): [Offset, Offset] => [Offset(this.startOffset), Offset(this.endOffset)]
    const retentionMs = (): number => this.retentionMs
    return ok({
      get retentionMs() {
        return retentionMs()
      },
      topic: this.topic,
      leaderEpoch: LeaderEpoch(this.leaderEpoch),
      get logStartOffset() {
        return bounds()[0]
      },
      get logEndOffset() {
        return bounds()[1]
      },
      readableEnd: (readCommitted) => this.readableEnd(readCommitted),
      bytesBetween: (from, to) => Buffer.concat(this.#between(from, to)).length,
      epochs: () => this.#epochs,
      divergedAt: (epoch, endOffset) =>
        epoch < this.leaderEpoch && endOffset > this.#electedAt ? Offset(this.#electedAt) : undefined,
      watch: (watcher) => void this.watchers.add(watcher),
      unwatch: (watcher) => void this.watchers.delete(watcher)
    })
  }

  read({ fetchOffset, maxBytes }: FetchEntry, { readCommitted }: FetchRequest): FetchOutcome {
    this.reads++
    let bytes = 0
    const isInRange = fetchOffset >= this.startOffset && fetchOffset <= this.endOffset
    const batches = isInRange ? this.#between(fetchOffset, this.readableEnd(readCommitted)) : []
    const rangeCode = isInRange ? ErrorCode.NONE : ErrorCode.OFFSET_OUT_OF_RANGE
    return {
      errorCode: this.leads ? rangeCode : ErrorCode.NOT_LEADER_OR_FOLLOWER,
      highWatermark: Offset(this.endOffset),
      lastStableOffset: this.readableEnd(true),
      logStartOffset: Offset(this.startOffset),
      records: Buffer.concat(batches.filter((batch, index) => (bytes += batch.length) <= maxBytes || index === 0)),
      aborted: readCommitted ? this.#aborted : undefined,
      divergingEpoch: undefined,
      leaderHint: undefined
    }
  }

  listOffset(timestamp: number, readCommitted: boolean): Awaited<ReturnType<Replicas['listOffset']>> {
    const later = this.batches.find((batch) => maxTimestampOf(batch) >= timestamp)
    const special = new Map<number, number>([
      [OffsetSpec.earliest, this.startOffset],
      [OffsetSpec.latest, this.readableEnd(readCommitted)]
    ])
    const offset = Offset(special.get(timestamp) ?? (later === undefined ? -1 : baseOffsetOf(later)))
    return { errorCode: ErrorCode.NONE, offset, timestampMs: TimestampMs(-1), leaderEpoch: NO_EPOCH }
  }

  #between(from: number, to: number): Buffer[] {
    return this.batches.filter((batch) => lastOffsetOf(batch) >= from && baseOffsetOf(batch) < to)
  }
}
