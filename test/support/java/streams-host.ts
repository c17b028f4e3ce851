import { mkdtempSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startStreamsJava, type StreamsVersion } from './java.ts'
import type { Program } from '../program.ts'
import { until } from '../until.ts'

export type Settings = Readonly<Record<string, string | number>>
export const WAIT_MS = 120_000

interface Status {
  readonly state: string
  /** The exception that ended a thread, with its causes, or an empty string. */
  readonly failure: string
  /** The number of input lines that the instance has processed. */
  readonly lines: number
  /** The number of changelog records that active tasks had to wait for. */
  readonly restored: number
  readonly active: readonly string[]
  readonly standby: readonly string[]
}

export interface StreamsInstance {
  status(): Promise<Status>
  /** Waits until the status meets the condition. Rejects if the instance fails first. */
  until(what: string, condition: (status: Status) => unknown): Promise<Status>
  /** Waits until the instance fails, and returns the exception. */
  failure(): Promise<string>
  query(word: string): Promise<{ readonly active: string; readonly standbys: string[]; readonly count: number }>
  close(): Promise<unknown>
}

/** A JVM that runs instances of Kafka Streams applications. See StreamsHost.java. Call `compileJava` first. */
export class StreamsHost {
  readonly #version: StreamsVersion
  readonly #directory = mkdtempSync(join(tmpdir(), 'gregor-streams-'))
  #program: Program
  #requests = 0

  constructor(version: StreamsVersion = '4.4') {
    this.#version = version
    this.#program = startStreamsJava('StreamsHost', [], version)
  }

  /** An instance keeps its state directory, and so its process id, if it is started again with the same name. */
  async start(name: string, settings: Settings): Promise<StreamsInstance> {
    await this.#request('start', name, { 'state.dir': join(this.#directory, name), ...settings })
    const status = () => this.#request<Status>('status', name)
    return {
      status,
      until: (what, condition) => this.#until(name, what, condition),
      failure: () => until(`${name} fails`, async () => (await status()).failure, WAIT_MS),
      query: (word) => this.#request('query', name, { word }),
      close: () => this.#request('close', name)
    }
  }

  /** Returns the values of a topic's committed records. */
  read(bootstrap: string, topic: string): Promise<string[]> {
    return this.#request('read', topic, { 'bootstrap.servers': bootstrap })
  }

  /** Kills the JVM with all its instances, and starts an empty JVM. */
  async crash(): Promise<void> {
    await this.#program.kill()
    this.#program = startStreamsJava('StreamsHost', [], this.#version)
  }

  async dispose(): Promise<void> {
    await this.#program.kill()
    await rm(this.#directory, { recursive: true, force: true })
  }

  async #until(name: string, what: string, condition: (status: Status) => unknown): Promise<Status> {
    let last: Status | undefined
    const check = async () => {
      last = await this.#request<Status>('status', name)
      if (last.failure !== '') throw new Error(`${name} failed before ${what}`)
      return (await condition(last)) ? last : undefined
    }
    return until(`${name}: ${what}`, check, WAIT_MS).catch((cause: Error) => {
      const output = this.#program.errors.slice(-20)
      throw new Error([cause.message, JSON.stringify(last), ...output].join('\n'), { cause })
    })
  }

  async #request<Value>(command: string, name: string, settings: Settings = {}): Promise<Value> {
    const [program, id] = [this.#program, `${this.#requests++} `]
    const from = program.lines.length
    program.tell(id + [command, name, ...Object.entries(settings).map((pair) => pair.join('='))].join(' '))
    const find = () => program.lines.slice(from).find((line) => line.startsWith(id)) ?? !program.running
    const line = await until(`${command} ${name} returns`, find, WAIT_MS)
    if (typeof line !== 'string') throw new Error(`the JVM has exited:\n${program.errors.slice(-20).join('\n')}`)
    const { value, error } = JSON.parse(line.slice(id.length)) as { value: Value; error?: string }
    if (error !== undefined) throw new Error(`${command} ${name}: ${error}`)
    return value
  }
}
