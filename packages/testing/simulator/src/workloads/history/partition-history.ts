import { batchesOf, ErrorCode, errorInfo, type BatchHeader } from '@gregor/protocol'
import { Violation } from '../../types.ts'
import { Deletions } from './deletions.ts'
import { describeSend, Sends, type NewSend, type Send } from './sends.ts'
import { OffsetClaims } from './offset-claims.ts'

/** Error codes that guarantee that the attempt appended nothing. */
const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.INVALID_TIMESTAMP
])

export interface ServedBatch {
  readonly send: Send
  readonly header: BatchHeader
  readonly bytes: Buffer
}

export class PartitionHistory {
  readonly topic: string
  readonly index: number
  readonly name: string
  readonly #sends = new Sends()
  readonly #served = new Map<number, ServedBatch>()
  /** The batch that was consumed or acknowledged (acks=all) at each offset. An entry never changes. */
  readonly #owners = new Map<number, Send>()
  /** Maps the last offset of each served batch to its base offset. */
  readonly #bases = new Map<number, number>()
  readonly claims: OffsetClaims
  readonly deletions = new Deletions()
  /** The offset after the last record that consumers have read. */
  servedEnd = 0
  /** The offset after the last record that was acknowledged with acks=all. */
  ackedEnd = 0

  constructor(topic: string, index: number) {
    this.topic = topic
    this.index = index
    this.name = `${topic}-${index}`
    this.claims = new OffsetClaims(this.name)
  }

  get sends(): readonly Send[] {
    return this.#sends.all
  }

  served(baseOffset: number): ServedBatch | undefined {
    return this.#served.get(baseOffset)
  }

  /** Returns the base offset of the served batch that contains `offset`, or `offset` itself if there is none. */
  baseOf(offset: number): number {
    for (let base = offset; base >= 0; base--) {
      const batch = this.#served.get(base)
      if (batch !== undefined) return batch.header.lastOffset >= offset ? base : offset
    }
    return offset
  }

  /** Returns the leader epoch of the last record that was served before `offset`, or -1 if there is none. */
  lastEpochBefore(offset: number): number {
    const base = this.#bases.get(offset - 1)
    return base === undefined ? -1 : (this.#served.get(base)?.header.leaderEpoch ?? -1)
  }

  begin(send: NewSend): Send {
    return this.#sends.add(send)
  }

  attempt(send: Send): void {
    send.attempts++
    send.possible++
  }

  failed(send: Send, errorCode: number): void {
    if (!REJECTIONS.has(errorCode)) return
    send.possible--
    this.#checkPlaces(send, `an attempt was rejected with ${errorInfo(errorCode).name}`)
  }

  acknowledged(send: Send, baseOffset: number): void {
    if (baseOffset < 0) throw this.#violation('B29', `${describeSend(send)} was acknowledged at offset ${baseOffset}`)
    send.ackedAt = baseOffset
    this.#checkAckedOffset(send)
    if (send.kind === 'one') return
    this.#own(send, baseOffset)
    this.ackedEnd = Math.max(this.ackedEnd, baseOffset + send.recordCount)
    if (send.attempts === 1) this.claims.acknowledged(send, baseOffset + send.recordCount)
  }

  /**
   * Checks the records that were fetched from `fetchOffset`. Returns the next offset to fetch. Batches must be
   * contiguous, because these topics are not compacted and have no control records.
   */
  take(records: Buffer, options: { readonly fetchOffset: number; readonly highWatermark: number }): number {
    let next = options.fetchOffset
    let first = true
    for (const header of batchesOf(records)) {
      const { baseOffset, lastOffset } = header
      const contains = first ? baseOffset <= next && lastOffset >= next : baseOffset === next
      if (!contains) throw this.#violation('poll-skip', `requested offset ${next} and got ${baseOffset}-${lastOffset}`)
      if (lastOffset >= options.highWatermark) {
        const message = `offset ${lastOffset} was served with a high watermark of ${options.highWatermark}`
        throw this.#violation('P13', message)
      }
      this.#serve(header, records)
      next = lastOffset + 1
      first = false
    }
    return next
  }

  #serve(header: BatchHeader, records: Buffer): void {
    const { baseOffset, position, sizeBytes } = header
    const view = records.subarray(position, position + sizeBytes)
    const known = this.#served.get(baseOffset)
    if (known !== undefined) {
      if (known.bytes.equals(view)) return
      const was = `${describeSend(known.send)} in leader epoch ${known.header.leaderEpoch}`
      throw this.#violation('P13', `offset ${baseOffset} was served as ${was}, now as ${this.#describe(header, view)}`)
    }
    const send = this.#sends.find(view)
    if (send === undefined) throw this.#violation('S1', `offset ${baseOffset} contains ${this.#describe(header, view)}`)
    this.#bases.set(header.lastOffset, baseOffset)
    this.#served.set(baseOffset, { send, header, bytes: Buffer.from(view) })
    this.#own(send, baseOffset)
    this.servedEnd = Math.max(this.servedEnd, header.lastOffset + 1)
    send.places.push(baseOffset)
    this.#checkPlaces(send, `it was read at offset ${baseOffset}`)
    this.#checkAckedOffset(send)
  }

  #describe(header: BatchHeader, view: Buffer): string {
    const send = this.#sends.find(view)
    const what = send === undefined ? `a batch of ${header.sizeBytes} bytes that no producer sent` : describeSend(send)
    return `${what} in leader epoch ${header.leaderEpoch}`
  }

  /** Checks that no two batches have the same offset. */
  #own(send: Send, baseOffset: number): void {
    for (let offset = baseOffset; offset < baseOffset + send.recordCount; offset++) {
      const owner = this.#owners.get(offset)
      if (owner !== undefined && owner !== send) {
        throw this.#violation(
          'P13',
          `offset ${offset} belongs to both ${describeSend(owner)} and ${describeSend(send)}`
        )
      }
      this.#owners.set(offset, send)
    }
  }

  /**
   * Returns the offsets of a batch, except those that may have been deleted. If a replica reset its log to a later
   * offset, it has no state for the producer. If the producer then retries an unacknowledged batch, that replica
   * appends the batch a second time.
   */
  #offsetsLeft({ places, recordCount }: Send): readonly number[] {
    return places.filter((place) => place + recordCount > this.deletions.most)
  }

  /**
   * Checks that the log has at most one copy of a batch for each attempt that may have appended it. An idempotent batch
   * may appear only once.
   */
  #checkPlaces(send: Send, event: string): void {
    const { kind, possible } = send
    const places = this.#offsetsLeft(send)
    const message = `${describeSend(send)} is at offsets ${places.join(', ')}, and ${event}`
    if (places.length > 0 && possible === 0) throw this.#violation('P4', message)
    if (kind === 'idempotent' && places.length > 1) throw this.#violation('T1', message)
    if (places.length > possible) throw this.#violation('duplicate', message)
  }

  /** Checks that a batch that is idempotent, or was sent only once, is stored at its acknowledged offset. */
  #checkAckedOffset(send: Send): void {
    const { kind, attempts, ackedAt } = send
    if (ackedAt === undefined || (kind !== 'idempotent' && attempts > 1)) return
    const elsewhere = this.#offsetsLeft(send).find((place) => place !== ackedAt)
    if (elsewhere === undefined) return
    const invariant = kind === 'idempotent' && attempts > 1 ? 'B26' : 'ack-offset mismatch'
    throw this.#violation(invariant, `${describeSend(send)} was read at offset ${elsewhere}`)
  }

  #violation(invariant: string, message: string): Violation {
    return new Violation(invariant, `${this.name}: ${message}`)
  }
}
