import { write } from 'node:fs'
import { type FileHandle, open, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { transientErrorCode } from '@gregor/base'

export interface LogEnd {
  /** Sequence number of the last synced write. */
  readonly sequence: number
  /** The index of the last entry at the time of that write, or 0 if there was none. */
  readonly index: number
}

/** The length of each line. The file has two lines, and writes alternate between them, so one line is always intact. */
const LINE_BYTES = 64
/** The maximum delay before a sync. An unsynced marker survives a process crash but not a power failure. */
const SYNC_AFTER_MS = 1_000

/** The minimum interval between writes of the marker file. Each write slightly slows down the log's next sync. */
const WRITE_INTERVAL_MS = 5

/**
 * A marker file that records how much of the metadata log is durable. The marker is needed because LevelDB treats a
 * damaged log tail as if it had never been written. The marker is updated in the background after each synced write, so
 * it is never ahead of the log. A log that ends before the marked position has lost data.
 */
export class EndMark {
  readonly #file: FileHandle
  #line: number
  #next: LogEnd | undefined
  #writing: Promise<void> | undefined
  #failure: unknown
  #timer: NodeJS.Timeout | undefined

  private constructor(file: FileHandle, line: number) {
    this.#file = file
    this.#line = line
  }

  /** Reads the marker file. Returns undefined if the file is missing or has no complete line. */
  static async read(path: string): Promise<LogEnd | undefined> {
    return newest(await linesOf(path))?.end
  }

  /** Opens the marker file at `path`, or durably creates it if it does not exist. */
  static async open(path: string, end: LogEnd): Promise<EndMark> {
    const last = newest(await linesOf(path))
    if (last !== undefined) return new EndMark(await open(path, 'r+'), 1 - last.line)
    const file = await open(path, 'w')
    await file.write(textOf(end) + textOf(end), 0)
    await file.sync()
    await syncDirectory(dirname(path))
    return new EndMark(file, 0)
  }

  /** Marks everything up to `end` as durable. Throws if an earlier write of the marker failed. */
  note(end: LogEnd): void {
    if (this.#failure !== undefined) throw this.#failure
    this.#next = end
    this.#writing ??= this.#write().finally(() => {
      this.#writing = undefined
    })
  }

  async close(): Promise<void> {
    await this.#writing
    clearTimeout(this.#timer)
    await this.#file.datasync()
    await this.#file.close()
  }

  async #write(): Promise<void> {
    try {
      while (this.#next !== undefined) {
        const text = Buffer.from(textOf(this.#next), 'latin1')
        this.#next = undefined
        await writeAt(this.#file.fd, text, this.#line * LINE_BYTES)
        this.#line = 1 - this.#line
        await pause(WRITE_INTERVAL_MS)
      }
    } catch (error) {
      this.#note(error)
    }
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#file.datasync().catch((error: unknown) => this.#note(error))
    }, SYNC_AFTER_MS).unref()
  }

  /** If the disk is full, the marker may fall behind for a while. That is safe, because it is only a lower bound. */
  #note(error: unknown): void {
    if (transientErrorCode(error) === undefined) this.#failure = error
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r')
  try {
    await directory.sync()
  } finally {
    await directory.close()
  }
}

/** Writes through the raw file descriptor, which takes half as long as FileHandle.write. */
function writeAt(descriptor: number, bytes: Buffer, position: number): Promise<void> {
  return new Promise((resolve, reject) => {
    write(descriptor, bytes, 0, bytes.length, position, (error) => (error === null ? resolve() : reject(error)))
  })
}

interface Line {
  readonly line: number
  readonly end: LogEnd
}

async function linesOf(path: string): Promise<Line[]> {
  const content = await readFile(path, 'latin1').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return ''
    throw error
  })
  return [0, 1].flatMap((line) => {
    const end = parse(content.slice(line * LINE_BYTES, (line + 1) * LINE_BYTES))
    return end === undefined ? [] : [{ line, end }]
  })
}

function newest(lines: readonly Line[]): Line | undefined {
  return lines.toSorted((left, right) => right.end.sequence - left.end.sequence)[0]
}

/** Formats a line such as "write 12, entry 40, checksum 1a2b3c4d", padded with spaces. */
function textOf({ sequence, index }: LogEnd): string {
  const text = `write ${sequence}, entry ${index}, checksum `
  return `${text}${crc32(text).toString(16)}`.padEnd(LINE_BYTES - 1) + '\n'
}

function parse(line: string): LogEnd | undefined {
  const match = /^write (\d+), entry (\d+), /.exec(line)
  const end = match === null ? undefined : { sequence: Number(match[1]), index: Number(match[2]) }
  return end !== undefined && textOf(end) === line ? end : undefined
}
