import { createHash } from 'node:crypto'
import type { Payload } from '@gregor/data'
import type {
  CompatibilityQuestion,
  DecodedPayload,
  DecodeOptions,
  EncodeOptions,
  InspectOptions,
  Outcome,
  SchemaFacts,
  SchemaFormat,
  SchemaService,
  SchemaSource,
  Verdict
} from '../types.ts'
import { type PoolLimits, WorkerPool } from './worker-pool.ts'

export interface SchemaTask {
  readonly method: Exclude<keyof SchemaService, 'close'>
  readonly args: readonly unknown[]
}

const LIMITS: PoolLimits = { slowMs: 250, deadlineMs: 10_000, waitMs: 20_000, idleMs: 30_000, heapMb: 256 }

/** The worker file is next to this file, both in the compiled output and in the bundle. */
const workerFile = (): URL =>
  new URL(`./schema-worker.${import.meta.url.endsWith('.cjs') ? 'cjs' : 'js'}`, import.meta.url)

/** Tasks share a lane, and so wait for each other, only if they apply the same operation to the same schema. */
const laneOf = ({ text, references }: SchemaSource, { method }: SchemaTask): string =>
  references
    .reduce((hash, reference) => hash.update(reference.text), createHash('sha256').update(method + text))
    .digest('base64')

/** Runs schema operations in lazily started child processes, so that no schema can stall or crash the broker. */
export class SchemaProcess implements SchemaService {
  readonly #pool: WorkerPool<SchemaTask>

  constructor(entry = workerFile(), limits: Partial<PoolLimits> = {}) {
    this.#pool = new WorkerPool(entry, { ...LIMITS, ...limits })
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

  encode(source: SchemaSource, texts: readonly string[], options?: EncodeOptions): Promise<Outcome<Payload>[]> {
    return this.#each(source, texts, { method: 'encode', args: [source, texts, options] })
  }

  close(): Promise<void> {
    return this.#pool.close()
  }

  async #one<Value>(source: SchemaSource, task: SchemaTask): Promise<Outcome<Value>> {
    const response = await this.#pool.ask<Outcome<Value>>(laneOf(source, task), task)
    return response.ok ? response.value : response
  }

  async #each<Value>(source: SchemaSource, items: readonly unknown[], task: SchemaTask): Promise<Outcome<Value>[]> {
    const response = await this.#pool.ask<Outcome<Value>[]>(laneOf(source, task), task)
    return response.ok ? response.value : items.map(() => response)
  }
}
