import { crc32 } from 'node:zlib'
import { asError } from '@gregor/base'
import { CutFile, type InputFile, UnreadableFile } from './reader.ts'

/** Gives a parser as many contiguous bytes of a stream as it asks for. */
export class ByteStream {
  /** The file position of the next byte. */
  position: number
  readonly #chunks: AsyncIterator<Buffer>
  #buffer: Buffer = Buffer.alloc(0)

  constructor(chunks: AsyncIterable<Buffer>, position: number) {
    this.#chunks = chunks[Symbol.asyncIterator]()
    this.position = position
  }

  /** Returns at least `length` bytes without consuming them, or fewer at the end of the stream. */
  async peek(length: number): Promise<Buffer> {
    const parts = [this.#buffer]
    for (let total = this.#buffer.length; total < length; total += parts.at(-1)!.length) {
      const next = await this.#chunks.next()
      if (next.done === true) break
      parts.push(next.value)
    }
    if (parts.length > 1) this.#buffer = Buffer.concat(parts)
    return this.#buffer
  }

  async take(length: number): Promise<Buffer> {
    const bytes = await this.peek(length)
    if (bytes.length < length) throw new CutFile(`it is truncated or damaged at byte ${this.position}`)
    this.#buffer = bytes.subarray(length)
    this.position += length
    return bytes.subarray(0, length)
  }

  /** Consumes a header of unknown length. `parse` returns the header and its length, and throws if it needs more bytes. */
  async header<Header>(bytesMax: number, parse: (bytes: Buffer) => readonly [Header, number]): Promise<Header> {
    for (let wanted = 32; ;) {
      const bytes = await this.peek(wanted)
      try {
        const [header, length] = parse(bytes)
        await this.take(length)
        return header
      } catch (error) {
        if (bytes.length < wanted || bytes.length >= bytesMax)
          throw new CutFile(`it is truncated or damaged at byte ${this.position}`, { cause: error })
        wanted = 2 * bytes.length
      }
    }
  }

  async close(): Promise<void> {
    await this.#chunks.return?.()
  }
}

/** Runs a synchronous decoder. A failure is attributed to the file, not to the connection. */
export function decoding<Value>(part: string, decode: () => Value): Value {
  try {
    return decode()
  } catch (error) {
    if (error instanceof UnreadableFile) throw error
    throw new UnreadableFile(`${part} cannot be decoded: ${asError(error).message}`, { cause: error })
  }
}

export const tooLarge = (part: string, bytesMax: number): UnreadableFile =>
  new UnreadableFile(`${part} is larger than block.max.bytes (${bytesMax}); raise that limit, or write smaller blocks`)

/** Returns the CRC-32 of the bytes before `end`. */
export async function checksumOf(file: InputFile, end: number): Promise<number> {
  let checksum = 0
  for await (const chunk of file.read(0, end)) checksum = crc32(chunk, checksum)
  return checksum
}

export async function bytesOf(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  const parts: Buffer[] = []
  for await (const chunk of chunks) parts.push(chunk)
  return Buffer.concat(parts)
}
