import { createReadStream } from 'node:fs'
import { appendFile, mkdir, mkdtemp, open, readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { JsonNumber, type Value } from '@gregor/data'
import { crc32c } from '@gregor/protocol'
import type { Chunk, EncodedFile, Spool, SpoolFile } from '../ports.ts'

const MEMORY_BYTES_MAX = 4 * 1024 * 1024
/** Roughly what a buffer costs in addition to its content. */
const BUFFER_BYTES = 256
const READ_BYTES = 256 * 1024

/** Creates a spool under `parent`, and removes any spools left by earlier processes. */
export async function openDiskSpool(parent: string): Promise<Spool> {
  await mkdir(parent, { recursive: true })
  for (const name of await readdir(parent)) await rm(join(parent, name), { recursive: true, force: true })
  // The directory name is random, so that a previous task that is still running cannot write into this spool.
  const directory = await mkdtemp(join(parent, 'spool-'))
  const unsaved = new Set<DiskFile>()
  let count = 0
  return {
    tag: directory.slice(-6),
    create: () => new DiskFile(join(directory, String(count++)), unsaved),
    async relieve() {
      let bytes = 0
      for (const file of unsaved) bytes += file.memoryBytes
      if (bytes > MEMORY_BYTES_MAX) for (const file of unsaved) await file.save()
    },
    close: () => rm(directory, { recursive: true, force: true })
  }
}

/** Each chunk is stored as its length and its serialized form. */
class DiskFile implements SpoolFile {
  memoryBytes = 0
  readonly #path: string
  readonly #unsaved: Set<DiskFile>
  #frames: Buffer[] = []
  #savedBytes = 0

  constructor(path: string, unsaved: Set<DiskFile>) {
    this.#path = path
    this.#unsaved = unsaved
  }

  append(chunk: Chunk): void {
    const frame = serialize(chunk)
    this.#frames.push(frame)
    this.memoryBytes += frame.length + BUFFER_BYTES
    this.#unsaved.add(this)
  }

  async save(): Promise<void> {
    const bytes = Buffer.concat(
      this.#frames.flatMap((frame) => {
        const length = Buffer.allocUnsafe(4)
        length.writeUInt32BE(frame.length)
        return [length, frame]
      })
    )
    await appendFile(this.#path, bytes)
    this.#savedBytes += bytes.length
    this.#forgetFrames()
  }

  async *chunks(): AsyncIterable<Chunk> {
    if (this.#savedBytes > 0) yield* this.#savedChunks()
    for (const frame of this.#frames) yield chunkOf(frame)
  }

  async store(bytes: AsyncIterable<Uint8Array>): Promise<EncodedFile> {
    const path = `${this.#path}.encoded`
    const sums = { sizeBytes: 0, crc32c: 0 }
    async function* measured(): AsyncIterable<Uint8Array> {
      for await (const part of bytes) {
        sums.sizeBytes += part.length
        sums.crc32c = crc32c(part, sums.crc32c)
        yield part
      }
    }
    await writeFile(path, measured())
    return { ...sums, chunks: () => createReadStream(path, { highWaterMark: READ_BYTES }) }
  }

  async remove(): Promise<void> {
    this.#forgetFrames()
    await Promise.all([this.#path, `${this.#path}.encoded`].map((path) => rm(path, { force: true })))
  }

  #forgetFrames(): void {
    this.#frames = []
    this.memoryBytes = 0
    this.#unsaved.delete(this)
  }

  async *#savedChunks(): AsyncIterable<Chunk> {
    const file = await open(this.#path)
    try {
      for (let position = 0, wanted = READ_BYTES; position < this.#savedBytes;) {
        const block = Buffer.allocUnsafe(Math.min(wanted, this.#savedBytes - position))
        const { bytesRead } = await file.read(block, 0, block.length, position)
        if (bytesRead < block.length) throw new Error(`The spool file ${this.#path} is incomplete.`)
        let at = 0
        wanted = READ_BYTES
        while (at + 4 <= block.length) {
          const end = at + 4 + block.readUInt32BE(at)
          if (end > block.length) {
            wanted = Math.max(end - at, READ_BYTES)
            break
          }
          yield chunkOf(block.subarray(at + 4, end))
          at = end
        }
        position += at
      }
    } finally {
      await file.close()
    }
  }
}

function chunkOf(frame: Buffer): Chunk {
  const chunk = deserialize(frame) as Chunk
  revive(chunk.values)
  return chunk
}

/** Restores JsonNumbers, which serialization turns into plain objects. No other value is a plain object. */
function revive(value: unknown): Value {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value as Value
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) value[at] = revive(value[at])
    return value
  }
  if ('text' in value) return new JsonNumber(value.text as string)
  const map = new Map<Value, Value>()
  for (const [key, item] of value as Map<unknown, unknown>) map.set(revive(key), revive(item))
  return map
}
