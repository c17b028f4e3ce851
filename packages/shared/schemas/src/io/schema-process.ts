import type {
  CompatibilityQuestion,
  DecodedPayload,
  DecodeOptions,
  EncodeOptions,
  InspectOptions,
  Outcome,
  Payload,
  SchemaFacts,
  SchemaFormat,
  SchemaService,
  SchemaSource,
  Verdict
} from '../types.ts'
import { BoundedWorker, type WorkerLimits } from './bounded-worker.ts'

export interface SchemaTask {
  readonly method: Exclude<keyof SchemaService, 'close'>
  readonly args: readonly unknown[]
}

const LIMITS: WorkerLimits = { deadlineMs: 10_000, waitMs: 20_000, idleMs: 30_000, heapMb: 256 }

/** The worker file is next to this file, both in the compiled output and in the bundle. */
const workerFile = (): URL =>
  new URL(`./schema-worker.${import.meta.url.endsWith('.cjs') ? 'cjs' : 'js'}`, import.meta.url)

/** Runs schema operations in a lazily started child process, so that no schema can stall or crash the broker. */
export class SchemaProcess implements SchemaService {
  readonly #worker: BoundedWorker<SchemaTask>

  constructor(entry = workerFile(), limits: Partial<WorkerLimits> = {}) {
    this.#worker = new BoundedWorker(entry, { ...LIMITS, ...limits })
  }

  inspect(source: SchemaSource, options?: InspectOptions): Promise<Outcome<SchemaFacts>> {
    return this.#one({ method: 'inspect', args: [source, options] })
  }

  check(question: CompatibilityQuestion): Promise<Outcome<Verdict>> {
    return this.#one({ method: 'check', args: [question] })
  }

  format(source: SchemaSource, format: SchemaFormat): Promise<Outcome<string>> {
    return this.#one({ method: 'format', args: [source, format] })
  }

  decode(source: SchemaSource, payloads: readonly Payload[], options?: DecodeOptions): Promise<Outcome<string>[]> {
    return this.#each(payloads, { method: 'decode', args: [source, payloads, options] })
  }

  decodeAndCheck(source: SchemaSource, payloads: readonly Payload[]): Promise<Outcome<DecodedPayload>[]> {
    return this.#each(payloads, { method: 'decodeAndCheck', args: [source, payloads] })
  }

  encode(source: SchemaSource, texts: readonly string[], options?: EncodeOptions): Promise<Outcome<Payload>[]> {
    return this.#each(texts, { method: 'encode', args: [source, texts, options] })
  }

  close(): Promise<void> {
    return this.#worker.close()
  }

  async #one<Value>(task: SchemaTask): Promise<Outcome<Value>> {
    const response = await this.#worker.ask<Outcome<Value>>(task)
    return response.ok ? response.value : response
  }

  async #each<Value>(items: readonly unknown[], task: SchemaTask): Promise<Outcome<Value>[]> {
    const response = await this.#worker.ask<Outcome<Value>[]>(task)
    return response.ok ? response.value : items.map(() => response)
  }
}
