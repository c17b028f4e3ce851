import { yieldToEventLoop } from '@gregor/base'
import {
  byLeader,
  checked,
  failureText,
  type FetchedPartition,
  type FetchPosition,
  fetchRecords,
  KafkaError,
  leadersOf,
  logPlace,
  offsetsAt,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { type HttpRequest, onAbort, type OpenSession, RETRY_TIMEOUT_MS } from '@gregor/http'
import { ErrorCode, type KafkaRecord } from '@gregor/protocol'
import { refusal, RestCode } from '../errors.ts'
import { Cursor } from './cursor.ts'
import { readAhead } from './read-ahead.ts'

const FETCH_WAIT_MS = 1000
/** From each leader. A larger batch still comes whole. */
const FETCH_BYTES_MAX = 512 << 10
/** A leader that hangs answers with no error, so leaders are also looked up by the clock. */
const LEADERS_AGE_MS_MAX = 1000
/** Older records are fetched again before they are delivered: compaction, retention or DeleteRecords may have erased them. */
const FETCHED_AGE_MS_MAX = 1000
/** The most work in one turn of the event loop. */
const slice = { records: 500, bytes: 256 << 10, steps: 10_000 }

export interface ReadRecord extends KafkaRecord, TopicPartition {}

export interface TakeLimits {
  readonly records?: number
  /** The record that reaches it is the last. */
  readonly bytes?: number
}

export interface ReaderOptions {
  readonly readCommitted: boolean
  /** The offset before which the reader stops. By default it never does. */
  readonly endOf?: (place: TopicPartition) => number
  /** Decides where to go on from a position that is not in the log, or throws. */
  readonly outOfRange: (position: FetchPosition, log: { readonly start: number; readonly end: number }) => number
}

type Context = Pick<HttpRequest, 'caller' | 'node' | 'session'>

/**
 * Reads partitions as fast as its client takes the records. Each leader is asked on its own, so one that is idle or dead delays
 * no other. Positions move only when records are taken: whatever happens to a fetch, no record is lost or repeated.
 */
export class RecordReader {
  readonly #context: Context
  readonly #options: ReaderOptions
  /** The partition that has waited longest is the first. */
  readonly #cursors = new Map<string, Cursor>()
  /** Fetches have connections of their own: heartbeats and commits would wait behind them. */
  #fetches: { readonly session: OpenSession; readonly busy: Set<number> } | undefined
  #leaders: ReadonlyMap<string, number> = new Map()
  #leadersAtMs = -Infinity
  #failure: unknown
  /** The last call only passed over records before a position. Fetching again would restart that work. */
  #isSkipping = false
  #wake = (): void => {}

  constructor(context: Context, options: ReaderOptions) {
    this.#context = context
    this.#options = options
  }

  /** Where each partition goes on after the records that were taken. */
  get positions(): FetchPosition[] {
    return Array.from(this.#cursors.values(), ({ position }) => position)
  }

  has(place: TopicPartition): boolean {
    return this.#cursors.has(partitionText(place))
  }

  /** Adds partitions, or moves within them. */
  seek(positions: readonly FetchPosition[]): void {
    if (positions.length === 0) return
    for (const position of positions)
      this.#cursors.set(partitionText(position), new Cursor(position, this.#options.endOf?.(position)))
    this.#endFetches()
  }

  /** Takes back records that the client did not get. */
  unread(records: readonly FetchPosition[]): void {
    this.seek(records.filter((record) => this.has(record)).toReversed())
  }

  remove(places: readonly TopicPartition[]): void {
    if (places.length === 0) return
    for (const place of places) this.#cursors.delete(partitionText(place))
    this.#endFetches()
  }

  close(): void {
    this.remove(this.positions)
  }

  forget(): void {
    for (const cursor of this.#cursors.values()) cursor.forget()
  }

  /** Ends the wait of `next`. */
  wake(): void {
    this.#wake()
  }

  /** The next records. There may be none, also before the wait is over. */
  async next(
    wait: { readonly waitMs: number; readonly signal: AbortSignal },
    limits: TakeLimits = {}
  ): Promise<ReadRecord[]> {
    await yieldToEventLoop(this.#context.node)
    await this.#findLeaders()
    if (this.#failure === undefined && !wait.signal.aborted) {
      // Without this wait, a client that polls rarely and briefly might never get records.
      const waitMs = this.#forgetStale() ? Infinity : wait.waitMs
      this.#startFetches()
      if (this.#filled().length === 0) await this.#sleep(Math.min(waitMs, LEADERS_AGE_MS_MAX), wait.signal)
    }
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
    return this.#take(limits)
  }

  #take(limits: TakeLimits): ReadRecord[] {
    const records: ReadRecord[] = []
    const recordsMax = Math.min(limits.records ?? Infinity, slice.records)
    let bytesLeft = Math.min(limits.bytes ?? Infinity, slice.bytes)
    let stepsLeft = slice.steps
    try {
      for (const cursor of this.#filled()) {
        while (cursor.isFilled && records.length < recordsMax && bytesLeft > 0 && stepsLeft-- > 0) {
          const record = cursor.step()
          if (record === undefined) continue
          records.push({ topic: cursor.topic, partition: cursor.partition, ...record })
          bytesLeft -= bytesOf(record)
        }
      }
    } catch (error) {
      // The records before an unreadable batch are delivered. A later call meets it again.
      if (records.length === 0) throw error
    } finally {
      this.#countMemory()
    }
    this.#isSkipping = records.length === 0 && stepsLeft < 0
    return records
  }

  /** Returns whether any records were dropped. */
  #forgetStale(): boolean {
    if (this.#isSkipping) return false
    const nowMs = this.#context.session.clock.monotonicMs()
    const stale = this.#filled().filter(({ filledAtMs }) => nowMs - filledAtMs > FETCHED_AGE_MS_MAX)
    for (const cursor of stale) cursor.forget()
    // A slow client would otherwise only ever get the first partition.
    if (stale.length > 0) this.#moveToEnd(stale[0]!)
    return stale.length > 0
  }

  #moveToEnd(cursor: Cursor): void {
    this.#cursors.delete(partitionText(cursor))
    this.#cursors.set(partitionText(cursor), cursor)
  }

  #filled(): Cursor[] {
    return [...this.#cursors.values()].filter(({ isFilled }) => isFilled)
  }

  #countMemory(): void {
    const bytes = this.#filled().reduce((sum, { heldBytes }) => sum + heldBytes, 0)
    this.#context.node.part(readAhead).hold(this, bytes)
  }

  async #sleep(delayMs: number, signal: AbortSignal): Promise<void> {
    const woken = new Promise<void>((resolve) => (this.#wake = resolve))
    const timer = this.#context.node.scheduler.after(delayMs, this.#wake)
    const stopListening = onAbort(signal, this.#wake)
    await woken
    stopListening()
    timer.cancel()
  }

  async #findLeaders(): Promise<void> {
    const { clock, cluster } = this.#context.session
    if (clock.monotonicMs() - this.#leadersAtMs < LEADERS_AGE_MS_MAX) return
    this.#leaders = await leadersOf(cluster, this.positions)
    this.#leadersAtMs = clock.monotonicMs()
  }

  #startFetches(): void {
    const unfinished = [...this.#cursors.values()].filter(({ offset, end }) => offset < end)
    for (const [leader, cursors] of byLeader(unfinished, this.#leaders)) {
      const { session, busy } = (this.#fetches ??= { session: this.#context.caller.openSession(), busy: new Set() })
      if (busy.has(leader) || cursors.some(({ isFilled }) => isFilled)) continue
      busy.add(leader)
      void this.#fetch(session, leader, cursors)
        .catch((error: unknown) => this.#recover(session, error))
        .finally(() => {
          busy.delete(leader)
          this.#wake()
        })
    }
  }

  #endFetches(): void {
    this.#fetches?.session.close()
    this.#fetches = this.#failure = undefined
    this.#leadersAtMs = -Infinity
    this.#countMemory()
  }

  async #recover(session: OpenSession, error: unknown): Promise<void> {
    if (session.stopping.aborted) return
    if (error instanceof KafkaError && error.retriable) {
      await session.pause(100)
      this.#leadersAtMs = -Infinity
    } else this.#failure = error
  }

  async #fetch(session: OpenSession, leader: number, cursors: readonly Cursor[]): Promise<void> {
    const positions = cursors.map(({ position }) => position)
    const options = { waitMs: FETCH_WAIT_MS, bytesMax: FETCH_BYTES_MAX, readCommitted: this.#options.readCommitted }
    const answers = await fetchRecords(await session.cluster.broker(leader), positions, options)
    if (answers.length === 0) throw new KafkaError(`broker ${leader} answered for no partition`)
    for (const answer of answers) if (answer.errorCode === ErrorCode.NONE) this.#accept(answer)
    this.#countMemory()
    this.#checkStorage(answers)
    for (const answer of answers)
      if (answer.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) await this.#moveIntoRange(session, answer)
      else checked(answer.errorCode, partitionText(answer))
  }

  /** A failed disk gives storage errors until another replica leads. Damaged records give them until someone acts. */
  #checkStorage(answers: readonly FetchedPartition[]): void {
    const nowMs = this.#context.session.clock.monotonicMs()
    let lasting: FetchedPartition | undefined
    for (const answer of answers) {
      const cursor = this.#cursors.get(partitionText(answer))
      if (cursor?.offset !== answer.records.fromOffset) continue
      // The wait of a fetch can end before a read from the bucket fails.
      const isEmpty = answer.errorCode === ErrorCode.NONE && answer.nextOffset === cursor.offset
      if (isEmpty && cursor.offset < answer.highWatermark) continue
      if (answer.errorCode !== ErrorCode.KAFKA_STORAGE_ERROR) cursor.unreadableSinceMs = undefined
      else if (nowMs - (cursor.unreadableSinceMs ??= nowMs) >= RETRY_TIMEOUT_MS) lasting ??= answer
    }
    if (lasting !== undefined) throw refusal(RestCode.kafkaFailed, `${failureText(lasting)}.`)
  }

  /** Undefined for a late answer: the reader has moved, or has heard from another leader. */
  #cursorAwaiting(answer: FetchedPartition): Cursor | undefined {
    const cursor = this.#cursors.get(partitionText(answer))
    return cursor?.offset === answer.records.fromOffset && !cursor.isFilled ? cursor : undefined
  }

  #accept(answer: FetchedPartition): void {
    const cursor = this.#cursorAwaiting(answer)
    cursor?.fill(answer, this.#context.session.clock.monotonicMs())
    if (cursor?.isFilled === true) this.#moveToEnd(cursor)
  }

  async #moveIntoRange({ cluster }: OpenSession, answer: FetchedPartition): Promise<void> {
    const offsetAt = async (place: number): Promise<number> => (await offsetsAt(cluster, [answer], place))[0]!.offset
    const log = { start: await offsetAt(logPlace.earliest), end: await offsetAt(logPlace.latest) }
    const cursor = this.#cursorAwaiting(answer)
    if (cursor !== undefined && (cursor.offset < log.start || cursor.offset > log.end))
      cursor.offset = this.#options.outOfRange(cursor.position, log)
  }
}

/** Even an empty header takes this much as text. */
const HEADER_BYTES_MIN = 24

export const bytesOf = ({ key, value, headers }: KafkaRecord): number =>
  headers.reduce(
    (sum, header) => sum + HEADER_BYTES_MIN + header.key.length + (header.value?.length ?? 0),
    (key?.length ?? 0) + (value?.length ?? 0)
  )
