import { TopicId, uuidFromBytes } from '@gregor/base'
import { crc32c, crc32cOfRange, crcOfBatches, writeInt64 } from '@gregor/protocol'

/*
 * A journal block holds the data of one group commit. All numbers are big-endian.
 *
 *   magic u32, CRC-32C u32 (from the sequence to the end of the table), sequence u64, table bytes u32, payload bytes u32
 *   the table, with these fields per entry:
 *     kind u8, name bytes u8, name, topic id 16 bytes, segment base offset u64, position u32, length u32, CRC-32C u32
 *   the payload: the data of the entries, in table order
 *
 * The sequence increases by one per block, including across journal files.
 */

const MAGIC = 0x47524a31
/** The first bytes of every block. */
export const BLOCK_MAGIC = Buffer.from('GRJ1', 'latin1')
export const BLOCK_HEADER_BYTES = 24
/** Upper bound for the table size. Each log has one or two entries of a few hundred bytes. */
const TABLE_BYTES_MAX = 256 * 1024 * 1024
const TOPIC_ID_BYTES = 16
/** Size of an entry's segment base offset, position, length and checksum. */
const LOCATION_BYTES = 8 + 4 + 4 + 4
const ENTRY_BYTES = 2 + TOPIC_ID_BYTES + LOCATION_BYTES
const KINDS = { data: 1, void: 2 } as const

/** Log data that belongs at `position` in the segment file with base offset `segmentBase`. */
interface JournalData {
  readonly kind: 'data'
  /** Name of the log's directory. */
  readonly name: string
  readonly topicId: TopicId
  readonly segmentBase: number
  readonly position: number
  /** Complete batches with valid CRCs. */
  readonly chunks: readonly Buffer[]
  /** The result of `encodeLabel` for this log, if the caller has cached it. */
  readonly label?: Buffer
}

/** Invalidates all earlier entries of the log. */
interface JournalVoid {
  readonly kind: 'void'
  readonly name: string
  readonly topicId: TopicId
}

export type JournalEntry = JournalData | JournalVoid

/** An entry read from disk. `bytes` is undefined if the data is damaged. */
export type ReadEntry =
  | (Omit<JournalData, 'chunks' | 'label'> & { readonly bytes: Buffer | undefined; readonly length: number })
  | JournalVoid

export interface ReadBlock {
  readonly sequence: number
  readonly entries: readonly ReadEntry[]
  /** Position of the next block. */
  readonly end: number
}

/** Encodes the fields that identify a log in the table: the length of its name, the name and the topic id. */
export function encodeLabel({ name, topicId }: Pick<JournalEntry, 'name' | 'topicId'>): Buffer {
  const label = Buffer.alloc(1 + Buffer.byteLength(name) + TOPIC_ID_BYTES)
  const nameBytes = label.write(name, 1)
  label.writeUInt8(nameBytes, 0)
  label.write(topicId, 1 + nameBytes, 'base64url')
  return label
}

export function encodeBlock(sequence: number, entries: readonly JournalEntry[]): Uint8Array[] {
  const labels = entries.map((entry) => (entry.kind === 'data' ? entry.label : undefined) ?? encodeLabel(entry))
  let tableBytes = 0
  for (const label of labels) tableBytes += 1 + label.length + LOCATION_BYTES
  // Uses Node's buffer pool, because a separate allocation would dominate the cost of a small block.
  const head = Buffer.allocUnsafe(BLOCK_HEADER_BYTES + tableBytes)
  const chunks: Uint8Array[] = [head]
  let at = BLOCK_HEADER_BYTES
  let payloadBytes = 0
  for (let index = 0; index < entries.length; index++) {
    const entry = entries[index]!
    head[at] = KINDS[entry.kind]
    head.set(labels[index]!, at + 1)
    at += 1 + labels[index]!.length
    if (entry.kind === 'data') {
      let length = 0
      let crc = 0
      for (const chunk of entry.chunks) {
        length += chunk.length
        crc = crcOfBatches(chunk, crc)
        chunks.push(chunk)
      }
      writeInt64(head, at, entry.segmentBase)
      head.writeUInt32BE(entry.position, at + 8)
      head.writeUInt32BE(length, at + 12)
      head.writeUInt32BE(crc, at + 16)
      payloadBytes += length
    } else head.fill(0, at, at + LOCATION_BYTES)
    at += LOCATION_BYTES
  }
  head.writeUInt32BE(MAGIC, 0)
  writeInt64(head, 8, sequence)
  head.writeUInt32BE(tableBytes, 16)
  head.writeUInt32BE(payloadBytes, 20)
  head.writeUInt32BE(crc32cOfRange(head, 8, head.length), 4)
  return chunks
}

/** Reads the table's end position and the payload's length from a header that has not been validated yet. */
export function blockSizes(header: Buffer): { readonly tableEnd: number; readonly payloadBytes: number } | undefined {
  if (header.length < BLOCK_HEADER_BYTES || header.readUInt32BE(0) !== MAGIC) return undefined
  const tableBytes = header.readUInt32BE(16)
  if (tableBytes > TABLE_BYTES_MAX) return undefined
  return { tableEnd: BLOCK_HEADER_BYTES + tableBytes, payloadBytes: header.readUInt32BE(20) }
}

export const sequenceOf = (buffer: Buffer, at = 0): number => Number(buffer.readBigUInt64BE(at + 8))

/** Returns undefined if no block with a valid table starts at `at`. The payload may be torn. */
export function readBlock(buffer: Buffer, at: number): ReadBlock | undefined {
  const sizes = blockSizes(buffer.subarray(at))
  if (sizes === undefined) return undefined
  const tableEnd = at + sizes.tableEnd
  if (tableEnd > buffer.length || crc32c(buffer.subarray(at + 8, tableEnd)) !== buffer.readUInt32BE(at + 4))
    return undefined
  const entries: ReadEntry[] = []
  let payloadAt = tableEnd
  for (let entryAt = at + BLOCK_HEADER_BYTES; entryAt < tableEnd;) {
    const nameEnd = entryAt + 2 + buffer.readUInt8(entryAt + 1)
    const name = buffer.toString('utf8', entryAt + 2, nameEnd)
    const topicId = TopicId(uuidFromBytes(buffer, nameEnd))
    if (buffer.readUInt8(entryAt) === KINDS.void) entries.push({ kind: 'void', name, topicId })
    else {
      const length = buffer.readUInt32BE(nameEnd + 28)
      const bytes = buffer.subarray(payloadAt, payloadAt + length)
      const isGood = bytes.length === length && crc32c(bytes) === buffer.readUInt32BE(nameEnd + 32)
      const segmentBase = Number(buffer.readBigUInt64BE(nameEnd + 16))
      const position = buffer.readUInt32BE(nameEnd + 24)
      entries.push({ kind: 'data', name, topicId, segmentBase, position, length, bytes: isGood ? bytes : undefined })
      payloadAt += length
    }
    entryAt = nameEnd + ENTRY_BYTES - 2
  }
  return { sequence: sequenceOf(buffer, at), entries, end: payloadAt }
}
