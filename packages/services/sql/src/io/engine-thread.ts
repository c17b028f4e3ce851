/* oxlint-disable unicorn/require-post-message-target-origin */
import { MessageChannel, Worker } from 'node:worker_threads'
import type { Chunk, VectorData } from '../engine/chunk.ts'
import type { EngineOptions, QueryEngine, ScanSource } from '../query/engine.ts'
import type { EngineCalls, EngineReply, ScanReply, ScanRequest } from './engine-messages.ts'

interface Pass {
  readonly chunks: AsyncIterator<Chunk, void>
  /** The next chunk is decoded while DuckDB works on the previous one. */
  next: Promise<Chunk | 'finished' | { readonly failure: unknown }>
}

/** The main thread's handle to the thread that runs DuckDB. That thread has one database open at a time. */
export class EngineThread {
  readonly #worker: Worker
  readonly #channel = new MessageChannel()
  readonly #replies = new Int32Array(new SharedArrayBuffer(4))
  readonly #calls = new Map<number, (reply: EngineReply) => void>()
  readonly #passes = new Map<number, Pass>()
  #sources: readonly ScanSource[] = []
  #scanFailure: unknown
  #lastCall = 0

  constructor(file: URL) {
    const { port1, port2: scans } = this.#channel
    this.#worker = new Worker(file, { workerData: { scans, replies: this.#replies }, transferList: [scans] })
    this.#worker.on('message', (reply: EngineReply) => this.#calls.get(reply.id)!(reply))
    port1.on('message', (request: ScanRequest) => void this.#serve(request))
  }

  async open(options: EngineOptions): Promise<QueryEngine> {
    const call = this.#call.bind(this)
    await call('open', options)
    this.#scanFailure = undefined
    return {
      run: (sql) => call('run', sql),
      rows: (sql, values) => call('rows', sql, values) as Promise<never[]>,
      columnsOf: (select) => call('columnsOf', select),
      append: (table, chunks) => call('append', table, chunks),
      reset: async () => {
        await this.#endPasses()
        await call('close')
        await this.open(options)
      },
      setSources: (sources) =>
        call(
          'setSources',
          (this.#sources = sources).map(({ columns }) => columns)
        ),
      async *stream(select) {
        await call('start', select)
        for (let rows; (rows = await call('next')) !== undefined;) yield rows
      },
      close: () => {
        void this.#endPasses()
        this.#sources = []
        void call('close')
      }
    }
  }

  async terminate(): Promise<void> {
    this.#channel.port1.close()
    await this.#worker.terminate()
  }

  async #endPasses(): Promise<void> {
    const passes = [...this.#passes.values()]
    this.#passes.clear()
    await Promise.allSettled(passes.map(async ({ chunks }) => chunks.return?.()))
  }

  async #call<Method extends keyof EngineCalls>(
    method: Method,
    ...input: Parameters<EngineCalls[Method]>
  ): Promise<Awaited<ReturnType<EngineCalls[Method]>>> {
    const id = ++this.#lastCall
    this.#worker.postMessage({ id, method, input })
    const { value, error } = await new Promise<EngineReply>((resolve) => this.#calls.set(id, resolve))
    this.#calls.delete(id)
    if (this.#scanFailure !== undefined && (method === 'start' || method === 'next' || error !== undefined))
      throw this.#scanFailure
    if (error !== undefined) throw new Error(error)
    return value as Awaited<ReturnType<EngineCalls[Method]>>
  }

  async #serve({ source, pass: id, columns }: ScanRequest): Promise<void> {
    // The database is being closed.
    if (this.#sources.length === 0) return this.#reply('failed')
    const pass = this.#passes.get(id) ?? startPass(this.#sources[source]!.open(columns))
    this.#passes.set(id, pass)
    const next = await pass.next
    if (next === 'finished') return this.#reply(next)
    if ('failure' in next) {
      this.#scanFailure = next.failure
      return this.#reply('failed')
    }
    this.#reply(next, next.columns.flatMap(buffersOf))
    pass.next = startPass(pass.chunks).next
  }

  #reply(reply: ScanReply, buffers: ArrayBuffer[] = []): void {
    this.#channel.port1.postMessage(reply, buffers)
    Atomics.store(this.#replies, 0, 1)
    Atomics.notify(this.#replies, 0)
  }
}

const startPass = (chunks: Pass['chunks']): Pass => ({
  chunks,
  next: chunks.next().then(
    ({ value }) => value ?? 'finished',
    (failure: unknown) => ({ failure })
  )
})

/** The validity buffers are copied, because they are small and may be shared. */
const buffersOf = ({ data, heap, elements, members = [] }: VectorData): ArrayBuffer[] => [
  data,
  ...(heap ? [heap] : []),
  ...(elements ? buffersOf(elements) : []),
  ...members.flatMap(buffersOf)
]
