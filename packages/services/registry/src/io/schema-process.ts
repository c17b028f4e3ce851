import { createHash } from 'node:crypto'
import { type Clock, entryFile, err, ok, type Scheduler } from '@gregor/base'
import type { Payload } from '@gregor/data'
import { ChildError, ChildPool, sendTask } from '@gregor/runtime/children'
import type {
  CompatibilityQuestion,
  DecodedPayload,
  DecodeOptions,
  EncodeOptions,
  InspectOptions,
  Outcome,
  SchemaFacts,
  SchemaFault,
  SchemaFormat,
  SchemaService,
  SchemaSource,
  Verdict
} from '@gregor/schemas'
import { Lanes, TASKS_MAX } from '../lanes.ts'

export interface SchemaTask {
  readonly method: Exclude<keyof SchemaService, 'close'>
  readonly args: readonly unknown[]
}

const HEAP_MIB = 256
const limits = { slowMs: 250, timeoutMs: 10_000, waitMs: 20_000, idleMs: 30_000 }

const tooCostly = (amount: string): SchemaFault => ({
  kind: 'limit',
  message: `The request needs more than ${amount}. Use a simpler schema or pattern, or send less data at a time.`
})

const faults = {
  busy: { kind: 'busy', message: 'The broker is busy with other requests. Try again.' },
  stopped: { kind: 'busy', message: 'The broker is shutting down. Try another broker.' },
  time: tooCostly(`${limits.timeoutMs / 1000} s`),
  memory: tooCostly(`${HEAP_MIB} MiB`),
  crashed: tooCostly(`${HEAP_MIB} MiB`)
} as const

/** Tasks share a lane, and so wait for each other, only if they apply the same operation to the same schema. */
const laneOf = ({ text, references }: SchemaSource, { method }: SchemaTask): string =>
  references
    .reduce((hash, reference) => hash.update(reference.text), createHash('sha256').update(method + text))
    .digest('base64')

/** Runs schema operations in lazily started child processes, so that no schema can stall or crash the broker. */
export class SchemaProcess implements SchemaService {
  readonly #pool: ChildPool
  readonly #lanes: Lanes

  constructor(
    ports: { readonly clock: Clock; readonly scheduler: Scheduler },
    entry = entryFile(import.meta.url, 'schema-worker')
  ) {
    const program = { entry, memoryBytes: HEAP_MIB * 1024 ** 2, onlyComputes: true, keepsPriority: true }
    this.#pool = new ChildPool(ports.scheduler, { ...program, ...limits, processesMax: TASKS_MAX })
    this.#lanes = new Lanes(ports, limits)
  }

  inspect(source: SchemaSource, options?: InspectOptions): Promise<Outcome<SchemaFacts>> {
    return this.#one(source, { method: 'inspect', args: [source, options] })
  }

  check(question: CompatibilityQuestion): Promise<Outcome<Verdict>> {
    // All candidate schemas for a subject are compared with its latest version, so they share one queue (lane).
    return this.#one(question.earlier.at(-1)?.schema ?? question.candidate, { method: 'check', args: [question] })
  }

  format(source: SchemaSource, format: SchemaFormat): Promise<Outcome<string>> {
    return this.#one(source, { method: 'format', args: [source, format] })
  }

  decode(source: SchemaSource, payloads: readonly Payload[], options?: DecodeOptions): Promise<Outcome<string>[]> {
    return this.#each(source, payloads, { method: 'decode', args: [source, payloads, options] })
  }

  decodeAndCheck(source: SchemaSource, payloads: readonly Payload[]): Promise<Outcome<DecodedPayload>[]> {
    return this.#each(source, payloads, { method: 'decodeAndCheck', args: [source, payloads] })
  }

  decodeEnvelopes(values: readonly Uint8Array[]): Promise<Outcome<string>[]> {
    return this.#each({ type: 'JSON', text: '', references: [] }, values, { method: 'decodeEnvelopes', args: [values] })
  }

  encode(source: SchemaSource, texts: readonly string[], options?: EncodeOptions): Promise<Outcome<Payload>[]> {
    return this.#each(source, texts, { method: 'encode', args: [source, texts, options] })
  }

  close(): Promise<void> {
    return this.#pool.close()
  }

  async #one<Value>(source: SchemaSource, task: SchemaTask): Promise<Outcome<Value>> {
    const response = await this.#ask<Outcome<Value>>(source, task)
    return response.ok ? response.value : response
  }

  async #each<Value>(source: SchemaSource, items: readonly unknown[], task: SchemaTask): Promise<Outcome<Value>[]> {
    const response = await this.#ask<Outcome<Value>[]>(source, task)
    return response.ok ? response.value : items.map(() => response)
  }

  /** Rejects only if the process itself fails. An exceeded limit is returned in the outcome. */
  async #ask<Result>(source: SchemaSource, task: SchemaTask): Promise<Outcome<Result>> {
    const run = (signal: AbortSignal, onStart: () => void): Promise<Result> =>
      this.#pool.run({ signal }, async (child, isNew) => {
        // The start of a process must not make its first task look slow.
        if (isNew) await child.call('ping')
        onStart()
        return sendTask<Result>(child, task)
      })
    try {
      return ok(await this.#lanes.run(laneOf(source, task), run))
    } catch (error) {
      if (!(error instanceof ChildError) || error.reason === 'failed') throw error
      return err(faults[error.reason])
    }
  }
}
