import { crc32 } from 'node:zlib'
import { bytesOf } from '../../formats/read/byte-stream.ts'
import type { InputFile, Position } from '../../formats/read/reader.ts'
import type { FileEntry, Transport } from '../../transports/index.ts'
import { isSameVersion } from './progress.ts'

/** The file is no longer the version that was listed. What was read since the last check must be discarded. */
export class FileChanged extends Error {}

/**
 * The start of a file is read twice, for the header and for the rows, so this many bytes are cached. A smaller file is
 * transferred only once.
 */
const HEAD_BYTES = 128 << 10

/** One version of a file. */
export class StableFile implements InputFile {
  readonly size: number
  readonly #transport: Transport
  readonly #entry: FileEntry
  #head: Buffer | undefined

  constructor(transport: Transport, entry: FileEntry) {
    this.size = entry.size
    this.#transport = transport
    this.#entry = entry
  }

  async *read(start: number, end: number): AsyncGenerator<Buffer> {
    if (start < HEAD_BYTES) {
      this.#head ??= await bytesOf(this.#exactly(0, Math.min(HEAD_BYTES, this.size)))
      if (start < end) yield this.#head.subarray(start, end)
    }
    if (end > HEAD_BYTES) yield* this.#exactly(Math.max(start, HEAD_BYTES), end)
  }

  async check(): Promise<void> {
    if (!isSameVersion(await this.#transport.stat(this.#entry.name), this.#entry)) throw new FileChanged()
  }

  async checksum(end = this.size): Promise<number> {
    let checksum = 0
    for await (const chunk of this.read(0, end)) checksum = crc32(chunk, checksum)
    return checksum
  }

  /** Returns whether this text file still starts with the complete lines that were read from an earlier version. */
  async continues({ byte, checksum }: Position): Promise<boolean> {
    if (checksum === undefined || byte > this.size) return false
    const actual = await this.checksum(byte)
    if (actual !== checksum || byte === this.size) return actual === checksum
    // The last line of the earlier version may have been incomplete. In UTF-16, a line break also has a zero byte.
    const around = await bytesOf(this.read(Math.max(0, byte - 2), Math.min(this.size, byte + 2)))
    return /^(?:..0[ad]|0[ad]00|....(?:00)?0[ad])/.test(around.toString('hex'))
  }

  async *#exactly(start: number, end: number): AsyncGenerator<Buffer> {
    const { name } = this.#entry
    let position = start
    if (start >= end) return
    for await (const chunk of this.#transport.read(name, start, end)) {
      position += chunk.length
      yield chunk
    }
    if (position < end)
      throw new Error(
        `The transfer of ${name} from ${this.#transport.label} ended at byte ${position} of ${this.size}.`
      )
  }
}
