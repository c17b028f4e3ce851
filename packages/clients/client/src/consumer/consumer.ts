import { ErrorCode, type KafkaRecord } from '@gregor/protocol'
import { Alarm } from '../alarm.ts'
import { responseText } from '../checked.ts'
import type { ClientContext } from '../context.ts'
import { KafkaError } from '../errors.ts'
import { type FetchedPartition, fetchRecords } from '../fetch.ts'
import { byLeader, leadersOf, noLeader } from '../leaders.ts'
import { type Isolation, logPlace, offsetsAt } from '../offsets.ts'
import { byPlace, type FetchPosition, partitionText, type TopicPartition } from '../partitions.ts'
import { RETRY_BACKOFF_MS, retryTimeoutMsOf } from '../retry.ts'
import type { UnpackLimits } from '../share/acquired.ts'
import { Cursor, type Fetched } from './cursor.ts'
import { FetchSlot } from './fetch-slot.ts'
import { Subscription, type SubscriptionOptions } from './subscription.ts'

/** How long a leader may delay a fetch response. This is also the maximum wait of one poll. */
const WAIT_MS_MAX = 1000
/** The gap between the fetches from a leader that has paused partitions. */
const PAUSED_GAP_MS = 100
const DEFAULT_FETCH_BYTES_MAX = 4 << 20
/** The maximum number of records that one `pollRecords` call skips in order to reach the current position. */
const STEPS_MAX = 10_000
/** Each header counts as at least this many bytes. Even an empty header takes about this much space as text. */
const HEADER_BYTES_MIN = 24

export interface ConsumerOptions extends Isolation {
  /** Returns the exclusive end offset at which to stop reading a partition. By default, the consumer never stops. */
  readonly endOf?: (place: TopicPartition) => number
  /**
   * Called if the position is out of range. Returns a new offset or throws. The default handler skips over the missing
   * records and reports the gap.
   */
  readonly outOfRange?: (position: FetchPosition, log: { readonly start: number; readonly end: number }) => number
  /** The IDs of all assigned topics. With them, the consumer never reads from a new topic that has the same name. */
  readonly topicIds?: ReadonlyMap<string, string>
  /** The size limit for a fetch from one leader. A batch that exceeds the limit is still returned in full. */
  readonly fetchBytesMax?: number
  /** Returns the size limit for each partition in a fetch. Defaults to `fetchBytesMax`. */
  readonly partitionBytesMax?: () => number
  /** How long a leader may delay a response while it has no records. */
  readonly fetchWaitMs?: number
  /** The time between the fetches from a leader that has no backlog. A longer gap gives fewer, larger responses. */
  readonly fetchGapMs?: number
  /** Makes `poll` also return the results without records, which show when a partition was at its end. */
  readonly returnsEmpty?: boolean
  /** Makes `poll` start the next fetches before it returns. */
  readonly prefetch?: boolean
  /**
   * How long a record may stay in the buffer. An older record is fetched again, because it may have been compacted or
   * deleted in the meantime.
   */
  readonly bufferedMsMax?: number
  /** Leaders are refreshed at this interval, so that a hung leader is detected before its fetch times out. */
  readonly leadersAgeMsMax?: number
  /** If true, waits indefinitely for an unavailable leader. Storage errors are thrown after the retry timeout. */
  readonly waitsForLeaders?: boolean
  /** Called when the memory held by fetched records changes. */
  readonly onBuffered?: (bytes: number) => void
}

export interface PollOptions {
  readonly waitMs?: number
  /** Cancels the wait. Defaults to the context's `stopping` signal. */
  readonly signal?: AbortSignal
}

export interface ConsumerRecord extends KafkaRecord, TopicPartition {}

/**
 * Reads partitions as fast as the caller polls. Fetches from different leaders are independent, so an idle or dead
 * leader does not delay the others. Positions advance only when records are returned, so a failed or abandoned fetch
 * never loses or repeats a record.
 */
export class Consumer {
  readonly #context: ClientContext
  readonly #options: ConsumerOptions
  /** The cursors are ordered so that the partition that has waited the longest comes first. */
  readonly #cursors = new Map<string, Cursor>()
  readonly #slots = new Map<number, FetchSlot>()
  readonly #alarm: Alarm
  #subscription: Subscription | undefined
  #leaders: ReadonlyMap<string, number> = new Map()
  #leadersExpireMs = -Infinity
  #failure: unknown
  /**
   * True if the last poll reached its limit while it was still skipping the records before the start offset. Fetching
   * the data again would repeat that work.
   */
  #isSkipping = false

  constructor(context: ClientContext, options: ConsumerOptions = {}) {
    this.#context = context
    this.#options = options
    this.#alarm = new Alarm(context.pause)
  }

  get positions(): FetchPosition[] {
    return Array.from(this.#cursors.values(), ({ position }) => position)
  }

  get isFinished(): boolean {
    return this.#unfinished().length === 0
  }

  has(place: TopicPartition): boolean {
    return this.#cursors.has(partitionText(place))
  }

  /** Adds partitions, or seeks in partitions that are already assigned. */
  assign(positions: readonly FetchPosition[]): void {
    for (const at of positions) this.#cursors.set(partitionText(at), new Cursor(at, this.#options.endOf?.(at)))
    if (positions.length > 0) this.#restartFetches()
  }

  unassign(places: readonly TopicPartition[]): void {
    for (const place of places) this.#cursors.delete(partitionText(place))
    if (places.length > 0) this.#restartFetches()
  }

  /** Stops fetching an assigned partition. Records that were already requested are still returned. */
  pause(place: TopicPartition): void {
    const cursor = this.#cursors.get(partitionText(place))
    if (cursor !== undefined) cursor.isPaused = true
  }

  resume(place: TopicPartition): void {
    const cursor = this.#cursors.get(partitionText(place))
    if (cursor?.isPaused !== true) return
    cursor.isPaused = false
    for (const { alarm } of this.#slots.values()) alarm.ring()
    this.wake()
  }

  /** Lets the group assign the partitions. The caller applies each change with `Subscription.sync`. */
  async subscribe(options: SubscriptionOptions): Promise<Subscription> {
    const subscription = new Subscription(this.#context, this, options)
    await subscription.join()
    return (this.#subscription = subscription)
  }

  /** Drops all partitions and connections, and leaves the group without committing. The consumer can be reused. */
  async close(): Promise<void> {
    const subscription = this.#subscription
    this.#subscription = undefined
    this.unassign(this.positions)
    await subscription?.leave()
  }

  /** Drops the fetched records that have not been returned yet. They are fetched again when needed. */
  dropBuffered(): void {
    for (const cursor of this.#cursors.values()) cursor.clear()
  }

  wake(): void {
    this.#alarm.ring()
  }

  /** Returns the fetched batches without decoding them. The result may be empty, even before the wait is over. */
  async poll(options: PollOptions = {}): Promise<Fetched[]> {
    await this.#awaitRecords(options)
    // If a partition's position is below a known end offset, the partition must have more records. Wait briefly for
    // them, so that the order of the results is reproducible.
    const deadlineMs = this.#nowMs() + WAIT_MS_MAX
    while (this.#filled().length > 0 && this.#nowMs() < deadlineMs && this.#isFetchingKnownRecords())
      if (!(await this.#sleep(deadlineMs - this.#nowMs(), options.signal))) break
    if ((await this.#subscription?.isCurrent()) === false) return []
    const fetched = this.#filled().map((cursor) => cursor.takeAll())
    if (this.#options.prefetch === true) this.#startFetches()
    this.#reportBuffered()
    return fetched.sort((a, b) => byPlace(a.place, b.place))
  }

  /**
   * Assigns the partitions and reads each one up to the offset that `endOf` returns for it. Reading ends early if the
   * context stops. The consumer is closed afterward.
   */
  async *readToEnd(start: readonly FetchPosition[]): AsyncGenerator<Fetched> {
    this.assign(start)
    try {
      while (!this.isFinished && !this.#context.stopping.aborted) yield* await this.poll()
    } finally {
      await this.close()
    }
  }

  /** Like `poll`, but decodes the records. Stops once it has reached `limits.records` or `limits.bytes`. */
  async pollRecords(
    options: PollOptions,
    limits: { readonly records: number; readonly bytes: number; readonly unpack: UnpackLimits }
  ): Promise<ConsumerRecord[]> {
    await this.#awaitRecords(options)
    const records: ConsumerRecord[] = []
    let bytesLeft = limits.bytes
    let stepsLeft = STEPS_MAX
    try {
      for (const cursor of this.#filled()) {
        while (cursor.isFilled && records.length < limits.records && bytesLeft > 0 && stepsLeft-- > 0) {
          const record = cursor.step(limits.unpack)
          if (record === undefined) continue
          records.push({ topic: cursor.topic, partition: cursor.partition, ...record })
          bytesLeft -= recordSize(record)
        }
      }
    } catch (error) {
      // Return the records before the batch that cannot be decoded. The next poll will reach that batch again.
      if (records.length === 0) throw error
    } finally {
      this.#reportBuffered()
    }
    this.#isSkipping = records.length === 0 && stepsLeft < 0
    return records
  }

  async #awaitRecords({ waitMs = WAIT_MS_MAX, signal = this.#context.stopping }: PollOptions): Promise<void> {
    await this.#refreshLeaders()
    if (this.#failure === undefined && !signal.aborted) {
      // If stale records were just dropped, wait for the maximum time. Without this wait, a caller that polls
      // infrequently with a short timeout might never get any records.
      const delayMs = this.#dropStale() ? WAIT_MS_MAX : Math.min(waitMs, WAIT_MS_MAX)
      this.#startFetches()
      if (this.#filled().length === 0) await this.#sleep(Math.max(delayMs, 1), signal)
    }
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
  }

  /** Returns false if the signal has been aborted. */
  async #sleep(delayMs: number, signal = this.#context.stopping): Promise<boolean> {
    this.#alarm.reset()
    signal.addEventListener('abort', this.#alarm.ring)
    if (!signal.aborted) await this.#alarm.sleep(delayMs)
    signal.removeEventListener('abort', this.#alarm.ring)
    return !signal.aborted
  }

  async #refreshLeaders(): Promise<void> {
    if (this.#nowMs() < this.#leadersExpireMs || this.isFinished) return
    this.#leaders = await leadersOf(this.#context.cluster, this.positions)
    const leaderless = this.#unfinished().filter((cursor) => !this.#leaders.has(partitionText(cursor)))
    const ageMsMax = this.#options.leadersAgeMsMax ?? (leaderless.length > 0 ? RETRY_BACKOFF_MS : Infinity)
    this.#leadersExpireMs = this.#nowMs() + ageMsMax
    for (const cursor of leaderless) this.#noteUnavailable(cursor, noLeader(cursor))
  }

  #dropStale(): boolean {
    const oldestMs = this.#nowMs() - (this.#options.bufferedMsMax ?? Infinity)
    const stale = this.#isSkipping ? [] : this.#filled().filter(({ filledAtMs }) => filledAtMs < oldestMs)
    for (const cursor of stale) cursor.clear()
    // Rotate the partitions. Otherwise a slow caller would only ever get records from the first partition.
    if (stale.length > 0) this.#moveToEnd(stale[0]!)
    return stale.length > 0
  }

  #startFetches(): void {
    for (const [leader, cursors] of byLeader(this.#unfinished(), this.#leaders)) {
      const slot = this.#slots.get(leader) ?? new FetchSlot(this.#context, leader)
      this.#slots.set(leader, slot)
      if (slot.cursors.length > 0 || cursors.some(({ isFilled }) => isFilled)) continue
      slot.cursors = cursors.filter(({ isPaused }) => !isPaused)
      if (slot.cursors.length === 0) continue
      void this.#fetch(slot, slot.cursors.length < cursors.length)
        .catch((error: unknown) => this.#recover(slot, error))
        .finally(() => {
          slot.cursors = []
          if (!slot.isClosed) this.wake()
        })
    }
  }

  /** Closes the connections that have fetches in flight. Those fetches could otherwise delay the new assignment. */
  #restartFetches(): void {
    for (const [leader, slot] of this.#slots) {
      if (slot.cursors.length === 0 && this.#cursors.size > 0) continue
      slot.close()
      this.#slots.delete(leader)
    }
    this.#failure = undefined
    this.#leadersExpireMs = -Infinity
    this.#reportBuffered()
  }

  /**
   * A request that waits at the leader cannot be interrupted when a partition is resumed. So if the leader has paused
   * partitions, the consumer waits between the requests instead.
   */
  async #fetch(slot: FetchSlot, hasPaused: boolean): Promise<void> {
    const { readCommitted = false, fetchBytesMax: bytesMax = DEFAULT_FETCH_BYTES_MAX, topicIds } = this.#options
    const { fetchWaitMs = WAIT_MS_MAX, fetchGapMs = 0 } = this.#options
    const [waitMs, gapMs] = hasPaused ? [0, PAUSED_GAP_MS] : [fetchWaitMs, fetchGapMs]
    const partitionBytesMax = this.#options.partitionBytesMax?.() ?? bytesMax
    const startedAtMs = this.#nowMs()
    slot.alarm.reset()
    const positions = slot.cursors.map(({ position }) => position)
    let results: FetchedPartition[]
    try {
      const options = { waitMs, bytesMax, partitionBytesMax, readCommitted, topicIds }
      results = await fetchRecords(await slot.connection(), positions, options)
      if (results.length === 0) throw new KafkaError('the fetch response has no partitions')
    } catch (error) {
      if (error instanceof KafkaError && !slot.isClosed)
        for (const cursor of slot.cursors) this.#noteUnavailable(cursor, error)
      throw error
    }
    if (slot.isClosed) return
    const hadRecords = results.some(({ records }) => records.bytes.length > 0)
    const isCutShort = ({ nextOffset, highWatermark }: FetchedPartition) => hadRecords && nextOffset < highWatermark
    const errors = results.flatMap(
      (result) => this.#accept(result, { startedAtMs, isCutShort: isCutShort(result) }) ?? []
    )
    this.#reportBuffered()
    for (const result of results) if (result.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) await this.#reset(result)
    if (errors.length > 0) throw errors.find(({ retriable }) => !retriable) ?? errors[0]
    if (gapMs === 0 || results.some(isCutShort)) return
    this.wake()
    await slot.alarm.sleep(gapMs)
  }

  async #recover(slot: FetchSlot, error: unknown): Promise<void> {
    if (slot.isClosed) return
    if (error instanceof KafkaError && error.retriable) {
      await this.#context.pause(RETRY_BACKOFF_MS)
      this.#leadersExpireMs = -Infinity
    } else this.#failure = error
  }

  /** Returns undefined if the position has moved since the fetch, or if another leader has already responded. */
  #cursorAwaiting(result: FetchedPartition): Cursor | undefined {
    const cursor = this.#cursors.get(partitionText(result))
    return cursor?.offset === result.records.fromOffset && !cursor.isFilled ? cursor : undefined
  }

  /** Stores the fetched records, or returns the partition's error. */
  #accept(result: FetchedPartition, facts: Pick<Fetched, 'startedAtMs' | 'isCutShort'>): KafkaError | undefined {
    const { errorCode: code } = result
    const cursor = this.#cursorAwaiting(result)
    if (cursor === undefined || code === ErrorCode.OFFSET_OUT_OF_RANGE) return undefined
    if (code === ErrorCode.NONE) {
      const hasRecords = result.nextOffset > cursor.offset
      if (hasRecords || this.#options.returnsEmpty === true) cursor.store({ ...result, ...facts }, this.#nowMs())
      if (hasRecords) this.#moveToEnd(cursor)
      // An empty result below the high watermark is not treated as a success. The fetch may have timed out while the
      // leader was reading from the bucket, and that read may later have failed.
      if (hasRecords || cursor.offset >= result.highWatermark) cursor.failingSinceMs = undefined
      return undefined
    }
    if (code === ErrorCode.KAFKA_STORAGE_ERROR && this.#hasFailedTooLong(cursor)) return new StorageError(cursor)
    const error = new KafkaError(`${partitionText(cursor)}: ${responseText(code)}`, { code })
    if (code !== ErrorCode.KAFKA_STORAGE_ERROR) this.#noteUnavailable(cursor, error)
    return error
  }

  #noteUnavailable(cursor: Cursor, error: KafkaError): void {
    if (this.#options.waitsForLeaders === true) cursor.failingSinceMs = undefined
    else if (this.#hasFailedTooLong(cursor)) this.#failure ??= error
  }

  #hasFailedTooLong(cursor: Cursor): boolean {
    return this.#nowMs() - (cursor.failingSinceMs ??= this.#nowMs()) >= retryTimeoutMsOf(this.#context)
  }

  async #reset(result: FetchedPartition): Promise<void> {
    const { cluster, remark } = this.#context
    const offsetAt = async (time: number): Promise<number> => (await offsetsAt(cluster, [result], time))[0]!.offset
    const [start, end] = [await offsetAt(logPlace.earliest), await offsetAt(logPlace.latest)]
    const cursor = this.#cursorAwaiting(result)
    if (cursor === undefined || (cursor.offset >= start && cursor.offset <= end)) return
    const subject = `${partitionText(cursor)}: offset ${cursor.offset}`
    if (this.#options.outOfRange !== undefined)
      cursor.offset = this.#options.outOfRange(cursor.position, { start, end })
    else if (cursor.offset > end) throw new KafkaError(`${subject} is beyond the end`, { code: result.errorCode })
    else {
      remark(`${subject} was deleted; continuing at ${start}, the first available offset`)
      cursor.offset = start
    }
  }

  #isFetchingKnownRecords(): boolean {
    return [...this.#slots.values()].some(({ cursors }) => cursors.some(({ end }) => end < Infinity))
  }

  #moveToEnd(cursor: Cursor): void {
    this.#cursors.delete(partitionText(cursor))
    this.#cursors.set(partitionText(cursor), cursor)
  }

  #filled(): Cursor[] {
    return [...this.#cursors.values()].filter(({ isFilled }) => isFilled)
  }

  #unfinished(): Cursor[] {
    return [...this.#cursors.values()].filter(({ offset, end }) => offset < end)
  }

  #reportBuffered(): void {
    this.#options.onBuffered?.(this.#filled().reduce((sum, { heldBytes }) => sum + heldBytes, 0))
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs()
  }
}

/** A storage error that persists even after a leader election. Fetch responses carry no message about the cause. */
export class StorageError extends KafkaError {
  constructor(position: FetchPosition) {
    const name = partitionText(position)
    super(
      `${name}: the broker cannot read offset ${position.offset} (KAFKA_STORAGE_ERROR): its disk has failed, or the records are damaged or missing. Run \`gregor why ${name}\` to see the cause`,
      { code: ErrorCode.KAFKA_STORAGE_ERROR, retriable: false }
    )
  }
}

export const recordSize = ({ key, value, headers }: KafkaRecord): number =>
  headers.reduce(
    (sum, header) => sum + HEADER_BYTES_MIN + header.key.length + (header.value?.length ?? 0),
    (key?.length ?? 0) + (value?.length ?? 0)
  )
