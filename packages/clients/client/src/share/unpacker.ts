import type { Clock } from '@gregor/base'
import {
  type BatchHeader,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  openRecords,
  ProtocolError,
  Reader,
  type SkimmedRecord,
  skimRecord
} from '@gregor/protocol'

export interface UnpackerLimits {
  /** The size of one batch after decompression, and of all batches that are kept for the next fetch. */
  readonly batchBytesMax: number
  readonly recordBytesMax: number
  /** The size of the decompressed records that all users hold. A single record may exceed it. */
  readonly heldBytesMax: number
  readonly headersMax: number
  /** What a record counts toward `heldBytesMax`. The default is its size. */
  readonly costOf?: (record: Buffer) => number
}

/** A smaller batch is cheap to decompress again. */
const KEPT_BYTES_MIN = 1 << 20
const KEPT_MS = 3000
/** A take may always hold this much, so that a large response that is read slowly does not stop the small ones. */
const FREE_BYTES = 64 << 10

interface Unpacked {
  /** The batch as it is stored. */
  readonly batch: Buffer
  /** The error is remembered too, because it can take as long to find as the records. */
  readonly records: Buffer | ProtocolError
  /** The last record that was visited. The next fetch usually continues after it. */
  readonly cursor: { position: number; index: number; offset: number }
  usedMs: number
}

const sizeOf = ({ batch, records }: Unpacked): number => batch.length + (Buffer.isBuffer(records) ? records.length : 0)

export const isCompressed = ({ attributes }: BatchHeader): boolean =>
  compressionOf(attributes) !== CompressionCodec.NONE

/**
 * Decompresses batches for any number of share consumers, within one memory limit. A leader sends the whole batch each
 * time that a worker takes one of its records, so large batches are kept for a moment.
 */
export class Unpacker {
  readonly limits: UnpackerLimits
  readonly #clock: Clock
  /** The most recently used batch comes last. */
  #kept: Unpacked[] = []
  #heldBytes = 0
  /** The bytes that have been decompressed so far, as a measure of the work done. */
  workBytes = 0

  constructor(clock: Clock, limits: UnpackerLimits) {
    this.#clock = clock
    this.limits = limits
  }

  /**
   * Yields the positions of a batch's records, from `fromOffset` or earlier. `records` must not be held afterwards.
   * Throws a ProtocolError if the batch is corrupt or too large.
   */
  *skim(bytes: Buffer, header: BatchHeader, fromOffset: number): Generator<{ records: Buffer; record: SkimmedRecord }> {
    const { records, cursor } = this.#unpack(bytes, header)
    if (!Buffer.isBuffer(records)) throw records
    const start = cursor.offset <= fromOffset ? cursor : { position: 0, index: 0 }
    const reader = new Reader(records, { start: start.position })
    for (let { index } = start; index < header.count; index++) {
      const record = skimRecord(reader)
      const offset = header.baseOffset + record.offsetDelta
      if (offset <= fromOffset) Object.assign(cursor, { position: record.start, index, offset })
      if (offset >= fromOffset) yield { records, record }
    }
  }

  /** Whether a take that holds `ownBytes` has room for another record. */
  hasRoom(bytes: number, ownBytes: number): boolean {
    return (
      ownBytes + bytes <= FREE_BYTES || this.#heldBytes === 0 || this.#heldBytes + bytes <= this.limits.heldBytesMax
    )
  }

  hold(bytes: number): void {
    this.#heldBytes += bytes
  }

  free(bytes: number): void {
    this.#heldBytes -= bytes
  }

  dropUnused(): void {
    const nowMs = this.#clock.monotonicMs()
    this.#kept = this.#kept.filter(({ usedMs }) => nowMs - usedMs < KEPT_MS)
  }

  #unpack(bytes: Buffer, header: BatchHeader): Unpacked {
    const batch = bytes.subarray(header.position, header.position + header.sizeBytes)
    const known = this.#kept.find((one) => one.batch.equals(batch))
    if (known !== undefined) return this.#keep(known)
    const bytesMax = Math.max(this.limits.batchBytesMax, header.sizeBytes)
    let records: Unpacked['records']
    try {
      records = openRecords(bytes, header, bytesMax).buffer
    } catch (error) {
      if (!(error instanceof ProtocolError) || error.code !== ErrorCode.MESSAGE_TOO_LARGE) throw error
      records = error
    }
    const unpacked = { batch, records, cursor: { position: 0, index: 0, offset: -1 }, usedMs: 0 }
    if (!isCompressed(header)) return unpacked
    const workBytes = Buffer.isBuffer(records) ? records.length : bytesMax
    this.workBytes += workBytes
    return workBytes < KEPT_BYTES_MIN ? unpacked : this.#keep({ ...unpacked, batch: Buffer.from(batch) })
  }

  #keep(unpacked: Unpacked): Unpacked {
    unpacked.usedMs = this.#clock.monotonicMs()
    this.#kept = [...this.#kept.filter((one) => one !== unpacked), unpacked]
    let bytes = this.#kept.reduce((sum, one) => sum + sizeOf(one), 0)
    while (bytes > this.limits.batchBytesMax && this.#kept.length > 1) bytes -= sizeOf(this.#kept.shift()!)
    return unpacked
  }
}
