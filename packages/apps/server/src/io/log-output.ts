import { fstatSync, writeSync } from 'node:fs'
import { Socket } from 'node:net'
import { isatty } from 'node:tty'

/** Bytes that may wait for a slow reader of the log; further lines are dropped. */
const WAITING_BYTES_MAX = 1 << 20
/** How long an output without a reader may delay the end of the process. */
const CLOSE_MS = 1_000

/** The output for log lines. It never throws and never waits: a line may be lost, but the broker continues. */
export interface LogOutput {
  /** One line, including its newline. */
  write(line: string): void
  /** Lines dropped so far, because the disk was full or the output was not read. */
  readonly lost: number
  /** Resolves when the output is written, or cannot be written soon. */
  close(): Promise<void>
}

/** Opens a descriptor of this process, such as standard output, whatever its type. */
export function openLogOutput(descriptor: number): LogOutput {
  const kind = fstatSync(descriptor)
  return kind.isFIFO() || kind.isSocket() ? new PipeOutput(descriptor) : new FileOutput(descriptor)
}

/** A pipe or socket: written asynchronously, because its reader may have stopped. */
class PipeOutput implements LogOutput {
  lost = 0
  readonly #socket: Socket

  constructor(descriptor: number) {
    this.#socket = new Socket({ fd: descriptor, readable: false, writable: true })
    // The reader may be gone: then all further lines are lost.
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
      // Not `end`, which would shut down a socket for the other processes that write to it, too.
      this.#socket.write('', end)
    })
  }
}

/** A file or terminal: written synchronously, so that no line is missing when the process dies. */
class FileOutput implements LogOutput {
  lost = 0
  readonly #descriptor: number
  /** The last line was cut off by a full disk. */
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
      // A terminal that another program uses may be busy for a moment.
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
