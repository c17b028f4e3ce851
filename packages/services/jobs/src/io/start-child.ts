import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { asError, sizeText } from '@gregor/base'
import { BrokerEnd } from '../bridge/broker-end.ts'
import { type Child, ChildExitError, type ChildOptions } from '../child-process.ts'
import { lowerPriority, MEMORY_SAMPLE_MS, residentBytes } from './process-limits.ts'
import { descriptors, writeChunks } from './sockets.ts'

const STDERR_CHARACTERS_KEPT = 16_384

/**
 * Starts a process with a low priority, a memory cap and none of the broker's environment. The process exits when the
 * broker does.
 */
export function startChild(options: ChildOptions): Child {
  return new RunningChild(options)
}

class RunningChild implements Child {
  readonly exited: Promise<ChildExitError>
  residentBytes = 0
  readonly #options: ChildOptions
  readonly #process: ChildProcess
  /** The broker's end of each bridge. The first one connects to the child's main thread. */
  readonly #ends: readonly BrokerEnd[]
  #whyEnded: ChildExitError | undefined
  #stderr = ''
  #timer: NodeJS.Timeout | undefined

  constructor(options: ChildOptions) {
    this.#options = options
    const flags = [
      `--max-old-space-size=${Math.ceil(options.memoryBytes / 2 ** 20)}`,
      // V8 would derive a large young generation from the heap limit, which delays the collection of unused buffers.
      '--max-semi-space-size=8',
      // By default, the heap may grow to four times its live size between collections.
      '--heap-growing-percent=100',
      '--expose-gc',
      // Fast API calls can make Node 26 abort (see avoid-node-abort.ts in packages/apps/server).
      '--no-turbo-fast-api-calls'
    ]
    const child = (this.#process = spawn(process.execPath, [...flags, fileURLToPath(options.entry)], {
      env: { ...options.environment, GREGOR_CLIENT_ID: options.clientId },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe']
    }))
    this.exited = new Promise((resolve) => {
      const finish = (cause: string): void => resolve(this.#finish(cause))
      child.on('error', ({ message }) => finish(`could not be started (${message})`))
      child.on('close', (code, signal) => finish(signal === null ? `exited with code ${code}` : `received ${signal}`))
    })
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_CHARACTERS_KEPT)
    })
    this.#ends = [this.#bridge(descriptors.main), this.#bridge(descriptors.worker)]
    this.actFor(options.caller)
    if (child.pid !== undefined) void this.#watchMemory(child.pid)
  }

  get pid(): number | undefined {
    return this.#process.pid
  }

  call(method: string, input?: unknown): Promise<unknown> {
    return this.#ends[0]!.channel.call(method, input)
  }

  actFor(caller: ChildOptions['caller']): void {
    for (const end of this.#ends) end.actFor(this.#whyEnded === undefined ? caller : undefined)
  }

  async kill(): Promise<void> {
    this.#end(new ChildExitError('killed', 'The process was stopped.'))
    await this.exited
  }

  #bridge(descriptor: number): BrokerEnd {
    // The sockets are missing if the process could not be started for lack of file descriptors.
    const socket = (this.#process.stdio as unknown as (Socket | undefined)[] | undefined)?.[descriptor]
    const end = new BrokerEnd({ ...this.#options, write: (chunks) => socket && writeChunks(socket, chunks) })
    socket?.on('error', () => {})
    // The priority is lowered only after the child has loaded its code, because loading at a low priority takes seconds
    // on a busy machine.
    socket?.once('data', () => void lowerPriority(this.pid!))
    socket?.on('data', (chunk: Buffer) => {
      try {
        end.channel.receive(chunk)
      } catch (error) {
        this.#end(new ChildExitError('crashed', `The process sent an invalid message (${asError(error).message}).`))
      }
    })
    return end
  }

  async #watchMemory(pid: number): Promise<void> {
    this.residentBytes = await residentBytes(pid)
    if (this.residentBytes > this.#options.memoryBytes) this.#end(this.#outOfMemory())
    if (this.#whyEnded === undefined) this.#timer = setTimeout(() => void this.#watchMemory(pid), MEMORY_SAMPLE_MS)
  }

  #outOfMemory(): ChildExitError {
    return new ChildExitError('memory', `The process needed more than ${sizeText(this.#options.memoryBytes)}.`)
  }

  #end(why: ChildExitError): void {
    this.#whyEnded ??= why
    this.actFor(undefined)
    this.#process.kill('SIGKILL')
  }

  #finish(cause: string): ChildExitError {
    const detail = /^\w*Error\b.*$/m.exec(this.#stderr)?.[0].slice(0, 500)
    const why = (this.#whyEnded ??= this.#stderr.includes('heap out of memory')
      ? this.#outOfMemory()
      : new ChildExitError('crashed', `The process ${cause}${detail === undefined ? '.' : `: ${detail}`}`))
    clearTimeout(this.#timer)
    this.actFor(undefined)
    for (const { channel } of this.#ends) channel.close(why)
    return why
  }
}
