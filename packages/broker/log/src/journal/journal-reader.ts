import type { FileHandle } from '@gregor/base'
import { BLOCK_HEADER_BYTES, BLOCK_MAGIC, blockSizes, type ReadBlock, readBlock, sequenceOf } from './journal-block.ts'

/** The number of bytes to read at a time. A block that is larger than this is still read in one piece. */
const PIECE_BYTES = 4 * 1024 * 1024

/** Reads the blocks of a journal file. Memory use stays low even if the file is large. */
export class JournalReader {
  readonly #file: FileHandle
  readonly #sizeBytes: number
  #piece: Buffer = Buffer.alloc(0)
  #pieceAt = 0

  constructor(file: FileHandle, sizeBytes: number) {
    this.#file = file
    this.#sizeBytes = sizeBytes
  }

  /** Returns undefined if no block with a valid table starts at `position`. The payload may be torn. */
  blockAt(position: number): Promise<ReadBlock | undefined> {
    return this.#read(position, ({ tableEnd, payloadBytes }) => tableEnd + payloadBytes)
  }

  /** Reads a block but skips the contents of its entries. */
  tableAt(position: number): Promise<ReadBlock | undefined> {
    return this.#read(position, ({ tableEnd }) => tableEnd)
  }

  /** Whether a block starts at `position` whose header has the magic bytes or this sequence, but whose table is invalid. */
  async hasBrokenBlockAt(position: number, sequence: number): Promise<boolean> {
    const header = await this.#bytes(position, BLOCK_HEADER_BYTES)
    if (header.length < BLOCK_HEADER_BYTES) return false
    const isBegun = header.indexOf(BLOCK_MAGIC) === 0 || (sequence > 0 && sequenceOf(header) === sequence)
    return isBegun && (await this.tableAt(position)) === undefined
  }

  /** Whether the file has a valid block table after position `from` with a sequence number of at least `sequence`. */
  async hasBlockAfter(from: number, sequence: number): Promise<boolean> {
    // A block may span two of the chunks in which the file is read.
    const buffer = Buffer.allocUnsafeSlow(PIECE_BYTES + BLOCK_MAGIC.length - 1)
    for (let start = from + 1; start < this.#sizeBytes; start += PIECE_BYTES) {
      const piece = buffer.subarray(0, await this.#file.read(buffer, start))
      for (let at = piece.indexOf(BLOCK_MAGIC); at >= 0; at = piece.indexOf(BLOCK_MAGIC, at + 1)) {
        const block = await this.tableAt(start + at)
        if (block !== undefined && block.sequence >= sequence) return true
      }
    }
    return false
  }

  async #read(
    position: number,
    lengthOf: (sizes: NonNullable<ReturnType<typeof blockSizes>>) => number
  ): Promise<ReadBlock | undefined> {
    const sizes = blockSizes(await this.#bytes(position, BLOCK_HEADER_BYTES))
    if (sizes === undefined || position + sizes.tableEnd > this.#sizeBytes) return undefined
    const table = readBlock(await this.#bytes(position, sizes.tableEnd), 0)
    // The payload length is only reliable if the table is valid.
    const length = lengthOf(sizes)
    const block = table && length > sizes.tableEnd ? readBlock(await this.#bytes(position, length), 0) : table
    return block && { ...block, end: position + block.end }
  }

  /** Returns fewer than `length` bytes only at the end of the file. */
  async #bytes(position: number, length: number): Promise<Buffer> {
    const end = Math.min(position + length, this.#sizeBytes)
    if (position < this.#pieceAt || end > this.#pieceAt + this.#piece.length) {
      const wanted = Math.min(Math.max(length, PIECE_BYTES), this.#sizeBytes - position)
      const piece = Buffer.allocUnsafeSlow(Math.max(wanted, 0))
      this.#piece = piece.subarray(0, await this.#file.read(piece, position))
      this.#pieceAt = position
    }
    return this.#piece.subarray(position - this.#pieceAt, end - this.#pieceAt)
  }
}
