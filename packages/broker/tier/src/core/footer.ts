import { LeaderEpoch, Offset, ProducerId } from '@gregor/base'
import type { AbortedTransaction, LogPrefix } from '@gregor/log'
import { crc32c, readInt64, writeInt64 } from '@gregor/protocol'

/** The position of a batch, and the largest timestamp among all earlier batches. */
export interface IndexEntry {
  readonly position: number
  readonly baseOffset: number
  readonly timestampBeforeMs: number
}

/** The metadata stored after the batches in a segment object. */
export interface Footer extends Omit<LogPrefix, 'endOffset'> {
  /** Sorted by offset. The first batch always has an entry. */
  readonly index: readonly IndexEntry[]
  /**
   * All aborted transactions that overlap this object, including those that end after it. As a result, a read does not
   * need any other object.
   */
  readonly aborted: readonly AbortedTransaction[]
}

export class DamagedObjectError extends Error {
  override readonly name = 'DamagedObjectError'
}

/** For `catch`: returns undefined for damage, and throws any other error again. */
export function unlessDamaged(error: unknown): undefined {
  if (error instanceof DamagedObjectError) return undefined
  throw error
}

const MAGIC = 0x47_52_54_31 // "GRT1" in ASCII.
/**
 * The header holds the magic number, a CRC-32C of the remaining bytes, and three counts: index entries, aborted
 * transactions and epochs.
 */
const HEAD_BYTES = 20

/** The footer consists of a header, three tables of int64 rows, and the producer snapshot. */
export function encodeFooter({ index, aborted, epochs, producerSnapshot }: Footer): Buffer {
  const numbers = [
    ...index.flatMap((entry) => [entry.position, entry.baseOffset, entry.timestampBeforeMs]),
    ...aborted.flatMap((one) => [one.producerId, one.firstOffset, one.lastOffset, one.lastStableOffset]),
    ...epochs.flatMap((one) => [one.epoch, one.startOffset])
  ]
  const footer = Buffer.alloc(HEAD_BYTES + numbers.length * 8 + producerSnapshot.length)
  for (const [at, count] of [index.length, aborted.length, epochs.length].entries())
    footer.writeUInt32BE(count, 8 + at * 4)
  for (const [at, number] of numbers.entries())
    writeInt64(footer, HEAD_BYTES + at * 8, Math.min(number, Number.MAX_SAFE_INTEGER))
  producerSnapshot.copy(footer, HEAD_BYTES + numbers.length * 8)
  footer.writeUInt32BE(MAGIC, 0)
  footer.writeUInt32BE(crc32c(footer.subarray(8)), 4)
  return footer
}

export function decodeFooter(footer: Buffer, key: string): Footer {
  const isSound =
    footer.length >= HEAD_BYTES &&
    footer.readUInt32BE(0) === MAGIC &&
    footer.readUInt32BE(4) === crc32c(footer.subarray(8))
  if (!isSound) throw new DamagedObjectError(`the footer of the object ${key} is damaged`)
  let at = HEAD_BYTES
  const next = (): number => readInt64(footer, (at += 8) - 8)
  const table = <Row>(number: number, row: () => Row): Row[] =>
    Array.from({ length: footer.readUInt32BE(8 + number * 4) }, row)
  const index = table(0, () => ({ position: next(), baseOffset: next(), timestampBeforeMs: next() }))
  const aborted = table(1, () => ({
    producerId: ProducerId(next()),
    firstOffset: Offset(next()),
    lastOffset: Offset(next()),
    lastStableOffset: Offset(next())
  }))
  const epochs = table(2, () => ({ epoch: LeaderEpoch(next()), startOffset: Offset(next()) }))
  return { index, aborted, epochs, producerSnapshot: footer.subarray(at) }
}
