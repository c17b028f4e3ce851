import { bytesOf, checksumOf } from '../../formats/read/byte-stream.ts'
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
  readonly mayGrow: boolean
  readonly #transport: Transport
  readonly #entry: FileEntry
  #head: Buffer | undefined

  constructor(transport: Transport, entry: FileEntry, mayGrow = false) {
    this.size = entry.size
    this.mayGrow = mayGrow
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

  checksum(end = this.size): Promise<number> {
    return checksumOf(this, end)
  }

  /** Returns whether this file still starts with the bytes that were read from an earlier version. */
  async continues({ byte, checksum, blockEnd = byte, blockChecksum = checksum }: Position): Promise<boolean> {
    return blockChecksum !== undefined && blockEnd <= this.size && (await this.checksum(blockEnd)) === blockChecksum
  }

  /** Returns whether the last line that was read from an earlier version of this text file has become longer. */
  async extendsLine({ byte, checksum }: Position): Promise<boolean> {
    if (checksum === undefined || byte === this.size) return false
    // In UTF-16, a line break also has a zero byte.
    const [before, after] = [await this.#hex(byte - 2, byte), await this.#hex(byte, byte + 2)]
    return !/0[ad](?:00)?$/.test(before) && !/^(?:00)?0[ad]/.test(after)
  }

  async #hex(start: number, end: number): Promise<string> {
    return (await bytesOf(this.read(Math.max(0, start), Math.min(this.size, end)))).toString('hex')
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
