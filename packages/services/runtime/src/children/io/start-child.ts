import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { asError, sizeText } from '@gregor/base'
import { BrokerEnd, type ChildAccess } from '../bridge/broker-end.ts'
import { type Child, ChildError, type ChildProgram } from '../child.ts'
import { inheritedFrom } from '../inherited.ts'
import { lowerPriority, MEMORY_SAMPLE_MS, residentBytes } from './process-limits.ts'
import { descriptors, writeChunks } from './sockets.ts'

const STDERR_CHARACTERS_KEPT = 16_384
/** A child receives these signals when they are sent to the broker's process group. */
const stopSignals = new Set(['SIGINT', 'SIGTERM', 'SIGHUP'])

/**
 * Starts a process with a low priority, a memory cap and none of the broker's secrets. The process exits when the broker
 * does. A worker thread is not enough, because V8 aborts the whole process when one large allocation exceeds a thread's
 * memory limit.
 */
export const startChild = (program: ChildProgram): Child => new RunningChild(program)

class RunningChild implements Child {
  residentBytes = 0
  readonly #program: ChildProgram
  readonly #exited: Promise<void>
  readonly #process: ChildProcess
  /** The broker's end of each bridge. The first one connects to the child's main thread. */
  readonly #ends: readonly BrokerEnd[]
  #whyEnded: ChildError | undefined
  #stderr = ''
  #timer: NodeJS.Timeout | undefined

  constructor(program: ChildProgram) {
    const { entry, memoryBytes, clientId = 'gregor' } = (this.#program = program)
    const inherited = inheritedFrom(process.env, process.execArgv)
    const flags = [
      ...inherited.flags,
      // V8's helper threads would use more memory, and compete with the broker for the other cores.
      ...(program.onlyComputes ? ['--single-threaded'] : []),
      `--max-old-space-size=${Math.ceil(memoryBytes / 2 ** 20)}`,
      // V8 would derive a large young generation from the heap limit, which delays the collection of unused buffers.
      '--max-semi-space-size=8',
      // By default, the heap may grow to four times its live size between collections.
      '--heap-growing-percent=100',
      '--expose-gc',
      // Fast API calls can make Node 26 abort (see avoid-node-abort.ts in packages/apps/server).
      '--no-turbo-fast-api-calls'
    ]
    const child = (this.#process = spawn(process.execPath, [...flags, fileURLToPath(entry)], {
      env: { ...inherited.env, ...program.environment, GREGOR_CLIENT_ID: clientId },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe']
    }))
    this.#exited = new Promise((resolve) => {
      child.on('error', ({ message }) => resolve(this.#finish('failed', `could not be started (${message})`)))
      child.on('close', (code, signal) => {
        if (signal === null) this.#finish('failed', `exited with code ${code}`)
        else this.#finish(stopSignals.has(signal) ? 'stopped' : 'crashed', `received ${signal}`)
        resolve()
      })
    })
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_CHARACTERS_KEPT)
    })
    this.#ends = [descriptors.main, descriptors.worker].map((descriptor) => this.#bridge(descriptor, clientId))
    if (child.pid !== undefined && !program.onlyComputes) void this.#watchMemory(child.pid)
  }

  get isAlive(): boolean {
    return this.#whyEnded === undefined
  }

  call(method: string, input?: unknown): Promise<unknown> {
    return this.#ends[0]!.channel.call(method, input)
  }

  grant(access: ChildAccess): void {
    for (const end of this.#ends) end.grant(this.isAlive ? access : {})
  }

  kill(why = new ChildError('stopped', 'The process was stopped.')): Promise<void> {
    this.#whyEnded ??= why
    this.grant({})
    this.#process.kill('SIGKILL')
    return this.#exited
  }

  #bridge(descriptor: number, clientId: string): BrokerEnd {
    // The sockets are missing if the process could not be started for lack of file descriptors.
    const socket = (this.#process.stdio as unknown as (Socket | undefined)[] | undefined)?.[descriptor]
    const end = new BrokerEnd({ clientId, write: (chunks) => socket && writeChunks(socket, chunks) })
    socket?.on('error', () => {})
    // The priority is lowered only after the child has loaded its code, because loading at a low priority takes seconds
    // on a busy machine.
    if (!this.#program.keepsPriority) socket?.once('data', () => void lowerPriority(this.#process.pid!))
    socket?.on('data', (chunk: Buffer) => {
      try {
        end.channel.receive(chunk)
      } catch (error) {
        void this.kill(new ChildError('failed', `The process sent an invalid message (${asError(error).message}).`))
      }
    })
    return end
  }

  async #watchMemory(pid: number): Promise<void> {
    this.residentBytes = await residentBytes(pid)
    if (this.residentBytes > this.#program.memoryBytes) void this.kill(this.#outOfMemory())
    if (this.isAlive) this.#timer = setTimeout(() => void this.#watchMemory(pid), MEMORY_SAMPLE_MS)
  }

  #outOfMemory(): ChildError {
    return new ChildError('memory', `The process needed more than ${sizeText(this.#program.memoryBytes)}.`)
  }

  #finish(reason: ChildError['reason'], cause: string): void {
    const detail = /^\w*Error\b.*$/m.exec(this.#stderr)?.[0].slice(0, 500)
    const why = (this.#whyEnded ??= this.#stderr.includes('heap out of memory')
      ? this.#outOfMemory()
      : new ChildError(reason, `The process ${cause}${detail === undefined ? '.' : `: ${detail}`}`))
    clearTimeout(this.#timer)
    this.grant({})
    for (const { channel } of this.#ends) channel.close(why)
  }
}
