import { count } from '@gregor/base/format'
import {
  ifAllowed,
  KafkaError,
  partitionOfKey,
  Producer,
  type ProducerRecord,
  RecordRejectedError
} from '@gregor/client'
import { CompressionCodec } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { chosenLetters } from './chosen-letters.ts'
import { DeadLetterReader } from './dead-letter-reader.ts'
import { type DeadLetter, delayMsOf, type FoundMessage, messageName, messageOf, redriven } from './letters.ts'
import { partitionsOfQueue, recordText, retentionMsOf } from './queue.ts'
import { type ConfirmLock, withRedriveLock } from './redrive-lock.ts'
import { redriveMarker } from './redrive-markers.ts'
import { RedriveProgress } from './redrive-progress.ts'
import { SourceRecords } from './source-records.ts'

interface RedriveRequest {
  readonly group: string
  /**
   * The positions of messages or of their dead letters, such as `mail-0@17`. If empty, all pending messages are resent.
   */
  readonly records: readonly string[]
  readonly count?: number
  readonly execute?: boolean
  /** The session that takes the lock. Defaults to the session that sends the messages. */
  readonly lockSession?: Session
}

/**
 * A dead letter and, if it is skipped, the reason for skipping it. The reason `sentBefore` means that an earlier run
 * sent it before being interrupted.
 */
interface Planned {
  readonly letter: DeadLetter
  /** Undefined if the dead letter contains no copy of the message and the original record has been deleted. */
  readonly message: FoundMessage | undefined
  skipped: 'gone' | 'twice' | 'sentBefore' | 'aborted' | 'refused' | undefined
  /** The retention of the message's topic. It is looked up only if the message is not due yet. */
  readonly retentionMs: number
}

export interface RedriveTotals extends Record<NonNullable<Planned['skipped']> | 'sent', number> {
  readonly topics: Set<string>
  readonly shown: Planned[]
  /** The error for the first rejected message. */
  rejection?: string
}

/** Dead letters are sent in chunks of this size. Each chunk is marked as redriven after it is sent. */
const chunkMax = { letters: 500, bytes: 8 << 20 }
const SHOWN_MAX = 20

/** Sends the messages of dead letters back to their topics, each of them once. Without `execute`, changes nothing. */
export async function redriveLetters(session: Session, request: RedriveRequest) {
  const { group, records, count: messagesMax = Infinity, execute = false, lockSession = session } = request
  // The pending dead letters are read under the lock, so that they exclude whatever the previous holder has sent.
  async function run(confirmLock?: ConfirmLock): Promise<RedriveTotals & { readonly topic: string }> {
    const deadLetters = await DeadLetterReader.open(session, group)
    const chosen =
      records.length === 0 ? undefined : await chosenLetters(deadLetters, new SourceRecords(session), records)
    const redrive = new Redrive(session, deadLetters, await RedriveProgress.load(session, deadLetters), chosen)
    const { totals } = redrive
    try {
      await (confirmLock ? redrive.execute(messagesMax, confirmLock) : redrive.preview(messagesMax))
    } catch (error) {
      if (!(error instanceof KafkaError) || !execute || totals.sent === 0) throw error
      const text = `${error.message} (${count(totals.sent, 'message')} resent before the failure)`
      throw new KafkaError(text, { cause: error })
    }
    return { ...totals, topic: deadLetters.topic }
  }
  return execute ? withRedriveLock(lockSession, group, run) : run()
}

class Redrive {
  readonly totals: RedriveTotals = {
    sent: 0,
    gone: 0,
    twice: 0,
    sentBefore: 0,
    aborted: 0,
    refused: 0,
    topics: new Set(),
    shown: []
  }
  readonly #session: Session
  readonly #deadLetters: DeadLetterReader
  readonly #progress: RedriveProgress
  /** If undefined, all pending dead letters are resent. */
  readonly #chosen: readonly DeadLetter[] | undefined
  readonly #sources: SourceRecords
  readonly #producer: Producer
  readonly #retentions = new Map<string, number>()
  #hasSeenAll = false

  constructor(
    session: Session,
    deadLetters: DeadLetterReader,
    progress: RedriveProgress,
    chosen?: readonly DeadLetter[]
  ) {
    this.#chosen = chosen
    this.#session = session
    this.#deadLetters = deadLetters
    this.#progress = progress
    this.#sources = new SourceRecords(session)
    // If a message is too large to send uncompressed, then its original producer must have compressed it.
    this.#producer = new Producer(session, { fallbackCompression: [CompressionCodec.ZSTD, CompressionCodec.GZIP] })
  }

  async preview(messagesMax: number): Promise<void> {
    for await (const one of this.#plan(messagesMax)) add(this.totals, [one])
  }

  async execute(messagesMax: number, confirmLock: ConfirmLock): Promise<void> {
    const { stopping } = this.#session
    let isMarking = true
    for await (const chunk of chunksOf(this.#plan(messagesMax))) {
      if (stopping.aborted) break
      await confirmLock()
      if (this.totals.shown.length === 0) await this.#deadLetters.checkMarking()
      await this.#send(chunk)
      add(this.totals, chunk)
      // Once marking has failed, the checkpoints are the only record of what was sent.
      isMarking &&= await (this.#chosen === undefined ? this.#markInOrder(chunk) : this.#markEach(chunk))
    }
    // A run that has lost the lock must say so, and must leave the checkpoints to the new holder.
    await confirmLock()
    if (!isMarking) return
    const isComplete = this.#hasSeenAll && !stopping.aborted
    if (isComplete) await this.#deadLetters.skipMarkers()
    if (isComplete || this.#deadLetters.checkpoints.length === 0) await this.#progress.finish()
  }

  /**
   * If a rejected message's dead letter cannot be requeued, no markers are written, because they would make later runs
   * skip that message.
   */
  async #markInOrder(chunk: readonly Planned[]): Promise<boolean> {
    if (!(await this.#requeueRejected(chunk))) return false
    await this.#deadLetters.markRedriven(chunk.map(({ letter }) => letter))
    return true
  }

  /** Returns false if the dead-letter topic does not accept the markers. */
  async #markEach(chunk: readonly Planned[]): Promise<boolean> {
    const { clock, remark } = this.#session
    // A duplicate of a rejected message is marked too. The message remains pending, because its first dead letter is
    // not marked.
    const markers = chunk
      .filter(({ skipped }) => skipped === undefined || skipped === 'sentBefore' || skipped === 'twice')
      .map(({ letter }) => redriveMarker(letter, clock.wallMs()))
    if ((await ifAllowed(this.#write(markers)))?.size === 0) return true
    remark(
      `cannot write to ${this.#deadLetters.topic}, so the dead letters are still listed as pending; a later redrive will skip them as long as the resent messages are still in their topic`
    )
    return false
  }

  async *#plan(messagesMax: number): AsyncGenerator<Planned> {
    // If a broker fails while writing a dead letter, the dead letter may be written twice.
    const seen = new Set<string>()
    for await (const letter of this.#chosen ?? this.#deadLetters.letters({ withRedriven: false })) {
      const message = messageOf(letter, await this.#sources.at(letter.source))
      const name = messageName(recordText(letter.source), message)
      const repeated = this.#progress.sentBefore.has(name) ? 'sentBefore' : seen.has(name) ? 'twice' : undefined
      if (repeated === undefined && seen.size >= messagesMax) return
      const skipped = repeated ?? (await this.#obstacleOf(letter, message))
      if (skipped === undefined || skipped === 'refused') seen.add(name)
      const isDelayed = message !== undefined && delayMsOf(message, this.#session.clock.wallMs()) > 0
      const retentionMs = isDelayed ? await this.#retentionMsOf(letter.source.topic) : Infinity
      yield { letter, message, retentionMs, skipped }
    }
    this.#hasSeenAll = this.#chosen === undefined
  }

  /**
   * A resent message is not transactional. If a message from an aborted transaction were resent, every group would see
   * it as committed.
   */
  async #obstacleOf({ source }: DeadLetter, message: FoundMessage | undefined): Promise<Planned['skipped']> {
    if (message === undefined) return 'gone'
    const transaction = message.from === 'source' ? await this.#sources.uncommittedState(source) : undefined
    if (transaction !== 'open') return transaction
    this.totals.rejection ??= `the transaction that wrote ${recordText(source)}, or an earlier transaction, is still open`
    return 'refused'
  }

  /** The topic may have been deleted, but a preview must still list its messages. */
  async #retentionMsOf(topic: string): Promise<number> {
    if (!this.#retentions.has(topic) && (await this.#sources.partitionsOf(topic)) > 0)
      this.#retentions.set(topic, await retentionMsOf(this.#session.cluster, topic))
    return this.#retentions.get(topic) ?? Infinity
  }

  async #send(chunk: readonly Planned[]): Promise<void> {
    const timestamp = this.#session.clock.wallMs()
    const outgoing = []
    for (const planned of chunk) {
      const { letter, message, skipped, retentionMs } = planned
      if (message === undefined || skipped !== undefined) continue
      const record = { ...redriven(message, letter.source, timestamp, retentionMs), timestamp }
      const partition = await this.#partitionFor(letter, message.key)
      outgoing.push({ ...record, topic: letter.source.topic, partition, planned })
    }
    await this.#progress.begin(outgoing)
    for (const [{ planned }, why] of await this.#write(outgoing)) {
      planned.skipped = 'refused'
      this.totals.rejection ??= why
    }
  }

  /** Requeues the dead letters of rejected messages, so that they remain pending. Returns whether that succeeded. */
  async #requeueRejected(chunk: readonly Planned[]): Promise<boolean> {
    const letters = chunk
      .filter(({ skipped }) => skipped === 'refused')
      .map(({ letter: { place, record, diedMs } }) => ({ ...record, ...place, timestamp: diedMs }))
    return (await ifAllowed(this.#write(letters)))?.size === 0
  }

  /** Writes the records and returns the reason for each rejection. Throws on any other error. */
  async #write<Item extends ProducerRecord>(records: readonly Item[]): Promise<Map<Item, string>> {
    const rejected = new Map<Item, string>()
    for (const [index, result] of (await this.#producer.send(records)).entries()) {
      if (!('error' in result)) continue
      if (!(result.error instanceof RecordRejectedError)) throw result.error
      rejected.set(records[index]!, result.error.message)
    }
    return rejected
  }

  /** A recreated topic may have fewer partitions than the original. */
  async #partitionFor({ source }: DeadLetter, key: Buffer | null): Promise<number> {
    const { topic, partition } = source
    const partitions =
      (await this.#sources.partitionsOf(topic)) || (await partitionsOfQueue(this.#session.cluster, topic)).length
    return partition < partitions || key === null ? partition % partitions : partitionOfKey(key, partitions)
  }
}

async function* chunksOf(planned: AsyncIterable<Planned>): AsyncGenerator<Planned[]> {
  let chunk: Planned[] = []
  let bytes = 0
  for await (const one of planned) {
    chunk.push(one)
    bytes += one.message?.value?.length ?? 0
    if (chunk.length < chunkMax.letters && bytes < chunkMax.bytes) continue
    yield chunk
    chunk = []
    bytes = 0
  }
  if (chunk.length > 0) yield chunk
}

function add(totals: RedriveTotals, chunk: readonly Planned[]): void {
  for (const one of chunk) {
    totals[one.skipped ?? 'sent']++
    if (one.skipped === undefined) totals.topics.add(one.letter.source.topic)
    if (totals.shown.length < SHOWN_MAX) totals.shown.push(one)
  }
}
