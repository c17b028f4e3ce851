import { execFileSync } from 'node:child_process'
import { constants, mkdtempSync, openSync, rmSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'

const TAIL_BYTES = 2048
/** How long to wait for the end of the output. A background process of the command may keep the pipe open. */
const DRAIN_MS = 200
/** Pipes are created in batches, because each batch requires starting `mkfifo`. */
const PIPES_PER_BATCH = 16

interface Pipe {
  readonly reader: Socket
  /** The file descriptor for the command. The caller closes it when the command has ended. */
  readonly writer: number
}

/**
 * Provides real pipes for the commands' standard error. Node would use sockets, and on Linux a script cannot open
 * /dev/stderr if it is a socket.
 */
export class StderrPipes {
  #spare: (readonly [reader: number, writer: number])[] = []
  #isAvailable = process.platform !== 'win32'

  /** Returns undefined if this system cannot create named pipes. */
  open(): Pipe | undefined {
    if (this.#spare.length === 0 && this.#isAvailable) this.#createBatch()
    const pipe = this.#spare.pop()
    return pipe && { reader: new Socket({ fd: pipe[0], readable: true, writable: false }), writer: pipe[1] }
  }

  #createBatch(): void {
    let directory: string | undefined
    try {
      directory = mkdtempSync(join(tmpdir(), 'gregor-'))
      const names = Array.from({ length: PIPES_PER_BATCH }, (_, index) => String(index))
      execFileSync('mkfifo', names, { cwd: directory, stdio: 'ignore' })
      for (const name of names) {
        const reader = openSync(join(directory, name), constants.O_RDONLY | constants.O_NONBLOCK)
        this.#spare.push([reader, openSync(join(directory, name), constants.O_WRONLY)])
      }
    } catch {
      this.#isAvailable = false
    } finally {
      if (directory !== undefined) rmSync(directory, { recursive: true, force: true })
    }
  }
}

/**
 * Copies a command's standard error to `output`. After the command exits, call the returned function to get the last
 * part of that output.
 */
export function followStderr(stderr: Socket, output: NodeJS.WritableStream): () => Promise<string> {
  let tail = Buffer.alloc(0)
  let isCut = false
  stderr.on('error', () => {})
  stderr.on('data', (chunk: Buffer) => {
    isCut ||= tail.length + chunk.length > TAIL_BYTES
    tail = Buffer.concat([tail, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES)
    stderr.pause()
    output.write(chunk, () => stderr.resume())
  })
  const closed = new Promise((resolve) => stderr.once('close', resolve))
  return async () => {
    let timer: NodeJS.Timeout | undefined
    await Promise.race([closed, new Promise((resolve) => (timer = setTimeout(resolve, DRAIN_MS)))])
    clearTimeout(timer)
    stderr.unref()
    const text = stripVTControlCharacters(tail.toString())
    // Truncation may have split the first character.
    return isCut ? `…${text.replace(/^\uFFFD+/, '')}` : text
  }
}
