import { fstatSync, writeSync } from 'node:fs'
import { Socket } from 'node:net'
import { isatty } from 'node:tty'

/** The maximum number of bytes to buffer for a slow log reader. Any further lines are dropped. */
const WAITING_BYTES_MAX = 1 << 20
/** How long the process waits before exiting if nothing is reading its output. */
const CLOSE_MS = 1_000

/** Never throws or blocks: a log line may be lost, but the broker keeps running. */
export interface LogOutput {
  /** Writes one line, including its newline. */
  write(line: string): void
  /** Number of lines dropped so far because the disk was full or the output was not being read. */
  readonly lost: number
  /** Resolves when the output has been flushed, or after a short timeout. */
  close(): Promise<void>
}

export function openLogOutput(descriptor: number): LogOutput {
  const kind = fstatSync(descriptor)
  return kind.isFIFO() || kind.isSocket() ? new PipeOutput(descriptor) : new FileOutput(descriptor)
}

/** A pipe or socket. Writes are asynchronous, because the reader may have stalled. */
class PipeOutput implements LogOutput {
  lost = 0
  readonly #socket: Socket

  constructor(descriptor: number) {
    this.#socket = new Socket({ fd: descriptor, readable: false, writable: true })
    // If the reader has gone away, all further lines are lost.
    this.#socket.on('error', () => {})
    this.#socket.unref()
  }

  write(line: string): void {
    if (this.#socket.writable && this.#socket.writableLength < WAITING_BYTES_MAX) this.#socket.write(line)
    else this.lost++
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer)
        this.#socket.destroy()
        resolve()
      }
      const timer = setTimeout(end, CLOSE_MS)
      // Do not call `end`, which would also shut down the socket for other processes that write to it.
      this.#socket.write('', end)
    })
  }
}

/** Output to a file or terminal. Writes are synchronous, so that no line is lost if the process dies. */
class FileOutput implements LogOutput {
  lost = 0
  readonly #descriptor: number
  /** Whether the last line was truncated because the disk was full. */
  #torn = false

  constructor(descriptor: number) {
    this.#descriptor = descriptor
  }

  write(line: string): void {
    const bytes = Buffer.from(this.#torn ? `\n${line}` : line)
    let written = 0
    try {
      while (written < bytes.length) written += writeSync(this.#descriptor, bytes, written)
      this.#torn = false
    } catch (error) {
      // A terminal that is shared with another program may be temporarily busy.
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN' && isatty(this.#descriptor)) {
        process.stdout.write(bytes.subarray(written))
        return
      }
      this.#torn ||= written > 0
      this.lost++
    }
  }

  close(): Promise<void> {
    return Promise.resolve()
  }
}
