import { err, ok, type Result } from '@gregor/base'
import { fetchAt, KafkaError, retry } from '@gregor/client'
import { type SchemaTag, tagName } from '@gregor/data'
import { HttpError, httpErrorOf, type HttpRequest } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'
import { readRulesOf, registryOf } from '@gregor/registry'
import type { Filter } from '../filter/condition.ts'
import type { OpenedRecord, SaveFormat, ScanOrder } from '../responses.ts'
import { type FoundSchema, tagText } from '../work/schema-decoder.ts'
import type { Job, JobResults, RawRecord, Task } from '../work/tasks.ts'
import type { Pacing } from './limits.ts'
import type { Span } from './range.ts'
import type { Sift } from './scan.ts'
import { type Shared, shared } from './shared.ts'
import { type FetchBatches, type Slice, SLICE_BYTES, Slicer } from './slices.ts'

/** Long enough for a leader election. */
const RETRY_TIMEOUT_MS = 4000

export interface ReadOptions {
  readonly readAs: Task['readAs']
  readonly readCommitted: boolean
}

const SCHEMAS_MAX = 500
const BATCH_BYTES_MAX = 128 << 20
const unthrottled: Pacing = { delayMs: 0, sliceBytes: SLICE_BYTES }

/** Reads a topic for one request. It fetches slices, sends them to the worker for decoding, and pauses in between. */
export class TopicReader {
  readonly #request: HttpRequest
  readonly #topic: string
  readonly #shared: Shared
  readonly #readAs: Task['readAs']
  readonly #slicer: Slicer
  readonly #schemas = new Map<number | string, Result<FoundSchema, string>>()
  /** The first read of each partition is not throttled, because no row can be shown until all of those reads finish. */
  readonly #begun = new Set<number>()
  #pacing = unthrottled

  constructor(request: HttpRequest, topic: TopicImage, options: Partial<ReadOptions> = {}) {
    this.#request = request
    this.#topic = topic.name
    this.#shared = request.node.part(shared)
    this.#readAs = options.readAs ?? { key: 'auto', value: 'auto' }
    this.#slicer = new Slicer(createFetcher(request, topic.name, options.readCommitted ?? false))
  }

  sifter(filter: Filter): Sift {
    return ({ span, rowsMax }, order) => this.#read({ kind: 'sift', filter, order, rowsMax }, span, order)
  }

  /** Returns the matching records from the start of the span, formatted as lines to save to a file. */
  save(span: Span, filter: Filter, format: SaveFormat): Promise<JobResults['save']> {
    return this.#read({ kind: 'save', filter, format, topic: this.#topic }, span)
  }

  async open(partition: number, offset: number): Promise<OpenedRecord> {
    return (await this.#read({ kind: 'open' }, { partition, from: offset, to: offset + 1 })) ?? gone(partition, offset)
  }

  async copy(partition: number, offset: number): Promise<RawRecord> {
    return (await this.#read({ kind: 'copy' }, { partition, from: offset, to: offset + 1 })) ?? gone(partition, offset)
  }

  async #read<Own extends Job>(job: Own, span: Span, order: ScanOrder = 'oldest'): Promise<JobResults[Own['kind']]> {
    const { node, caller, session, signal } = this.#request
    if (this.#pacing.delayMs > 0) await session.pause(this.#pacing.delayMs, signal)
    return this.#shared.slices.of(caller.principal).run(async () => {
      const startMs = node.clock.monotonicMs()
      const slice = await this.#slicer.next(span, order, this.#pacing.sliceBytes)
      // The slice occupies memory both in this process and in the worker process.
      const heldBytes = 2 * slice.bytes.length
      node.memory.answers.take(heldBytes)
      try {
        return (await this.#work(job, slice)) as JobResults[Own['kind']]
      } finally {
        node.memory.answers.release(heldBytes)
        this.#pacing = this.#begun.has(span.partition) ? this.#pacingAfter(job, startMs) : unthrottled
        this.#begun.add(span.partition)
      }
    })
  }

  #pacingAfter(job: Job, startMs: number): Pacing {
    const { node } = this.#request
    return this.#shared.throttle.after({
      startMs,
      endMs: node.clock.monotonicMs(),
      recordsIn: node.recordsIn(),
      isSearch:
        job.kind === 'save' || (job.kind === 'sift' && (job.filter.search !== '' || job.filter.key !== undefined))
    })
  }

  /** Only the worker can see which schemas the records use, so repeat the job until the worker reports no new ones. */
  async #work(job: Job, slice: Slice): Promise<JobResults[Job['kind']]> {
    if (this.#schemas.size > SCHEMAS_MAX) this.#schemas.clear()
    const bytesMax = Math.min(BATCH_BYTES_MAX, this.#request.node.memory.answers.bytesMax)
    const task = { job, slice, readAs: this.#readAs, schemas: this.#schemas, batchBytesMax: bytesMax }
    for (let mayLearn = true; ;) {
      const { result, wanted } = await this.#shared.worker.run(task)
      if (!result.ok) throw new HttpError(422, result.error)
      if (wanted.length === 0 || !mayLearn) return result.value
      const learned = await Promise.all(wanted.map(async (tag) => [tagName(tag), await this.#lookUp(tag)] as const))
      for (const [name, schema] of learned) this.#schemas.set(name, schema)
      mayLearn = learned.some(([, schema]) => schema.ok)
    }
  }

  async #lookUp(tag: SchemaTag): Promise<Result<FoundSchema, string>> {
    const { node, caller } = this.#request
    try {
      const found = await registryOf(node).schemaInTopic(caller, tag, this.#topic)
      if (found === undefined) return err(`${tagText(tag)} is not in the registry`)
      const { names, transformPayload } = readRulesOf(found)
      if (transformPayload) return err(`encrypted or transformed by a rule of ${tagText(tag)}`)
      const note =
        names.length > 0 ? `may be encrypted: Gregor does not run the rule ${names[0]!.slice(0, 100)}` : undefined
      return ok({ id: found.id, source: found.source, note })
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      return err(`${tagText(tag)} cannot be looked up: ${error.message}`)
    }
  }
}

function gone(partition: number, offset: number): never {
  throw new HttpError(
    404,
    `Partition ${partition} has no record at offset ${offset}. It may have been deleted or compacted.`
  )
}

/** Creates a fetcher that uses the caller's permissions and quotas and follows leader changes. */
function createFetcher({ session, signal }: HttpRequest, topic: string, readCommitted: boolean): FetchBatches {
  const fetchOnce: FetchBatches = async (partition, offset, bytesMax) => {
    const options = { bytesMax, readCommitted, skipDeleted: true }
    const position = { topic, partition, offset }
    const { records, logStartOffset, nextOffset } = await fetchAt(session.cluster, position, options)
    if (nextOffset > offset)
      return { bytes: records.bytes, batches: records.batches, startOffset: logStartOffset, nextOffset }
    throw new KafkaError(
      `${topic}-${partition} returned no records at offset ${offset} because of a quota or an open transaction`
    )
  }

  // Stop retrying after the first timeout. Otherwise a scan would wait again for each partition of a dead broker.
  let hasTimedOut = false
  const retryIf = (error: unknown): boolean => !hasTimedOut && httpErrorOf(error).status === 503
  const context = { ...session, retryTimeoutMs: RETRY_TIMEOUT_MS }
  return (...args) =>
    retry(context, () => fetchOnce(...args), { signal, retryIf }).catch((error: unknown) => {
      hasTimedOut ||= retryIf(error)
      throw error
    })
}
