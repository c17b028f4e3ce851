import {
  checked,
  type ClientContext,
  Consumer,
  endOffsets,
  type Fetched,
  KafkaError,
  logPlace,
  offsetsAt,
  retry,
  RETRY_BACKOFF_MS
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { PlanInput } from '../plan/plan.ts'
import { outOfRange, topicReplaced } from './input-errors.ts'
import { InputPartition } from './input-partition.ts'
import type { ReadTrail } from './read-trail.ts'

const BUFFER_BYTES = 16 << 20
/** An idle partition is confirmed to be at its end this often. */
const FETCH_WAIT_MS = 500
/** When tailing a busy partition, fetching each batch as it arrives would cost more CPU time than the query. */
const FETCH_GAP_MS = 25
const METADATA_AGE_MS = 1000
const GUARD_INTERVAL_MS = 3000

/** Both checks throw if the query must not continue. */
export interface ReaderGuard {
  /** Is called before the records of a fetch are used. */
  checkFetch(partition: InputPartition, fetched: Fetched): Promise<void>
  /** Is called before the first fetch, and then regularly. */
  check(partitions: readonly InputPartition[]): Promise<void>
}

export interface ReaderOptions {
  readonly inputs: readonly PlanInput[]
  /** Returns the first offset, or undefined if another task reads the partition. Throws if the topic was recreated. */
  readonly startOf: (input: PlanInput, topicId: string, partition: number) => number | 'earliest' | undefined
  readonly trailOf?: (input: PlanInput, topicId: string, partition: number) => ReadTrail | undefined
  /** Returns the offset at which reading stops. */
  readonly limitOf?: ((input: PlanInput, partition: number) => number) | undefined
  readonly guard?: ReaderGuard
  readonly onPartition: (partition: InputPartition) => void
  /** Called when a fetch has returned, and after a failure. */
  readonly onChange: () => void
}

/** Each input has its own consumer, because two inputs may read the same partition at different offsets. */
interface Source {
  readonly consumer: Consumer
  readonly topicId: string
  /** The partitions that this task reads, by index. */
  readonly own: Map<number, InputPartition>
  partitionCount: number
}

/** Keeps the buffers of all input partitions filled, and notices new partitions and lost input. */
export class InputReader {
  readonly partitions: InputPartition[] = []
  bytesRead = 0
  readonly #context: ClientContext
  readonly #options: ReaderOptions
  readonly #sources = new Map<PlanInput, Source>()
  readonly #closing = new AbortController()
  #failure: { readonly error: unknown } | undefined

  constructor(context: ClientContext, options: ReaderOptions) {
    this.#context = context
    this.#options = options
  }

  async start(): Promise<void> {
    await retry(this.#context, () => this.#readMetadata())
    await this.#startGuard()
    for (const source of this.#sources.values()) void this.#repeat(() => this.#poll(source))
    void this.#repeat(async () => {
      await this.#context.pause(METADATA_AGE_MS, this.#closing.signal)
      if (!this.#closing.signal.aborted) await this.#readMetadata()
      for (const partition of this.partitions) partition.noteLimit(this.#context.clock.monotonicMs())
    })
  }

  check(): void {
    if (this.#failure !== undefined) throw this.#failure.error
  }

  /** Resumes the partitions that have buffer space again. */
  resume(): void {
    for (const { consumer, own } of this.#sources.values())
      for (const { place, bufferedBytes } of own.values()) if (bufferedBytes < this.#shareBytes) consumer.resume(place)
  }

  /** Returns the offsets up to which the partitions can be read now. */
  async endsOf(partitions: readonly InputPartition[]): Promise<Map<InputPartition, number>> {
    const places = partitions.map(({ place }) => place)
    const ends = await retry(this.#context, () => {
      this.check()
      return endOffsets(this.#context.cluster, places, { readCommitted: true })
    })
    return new Map(partitions.map((partition, index) => [partition, ends[index]!.offset]))
  }

  close(): void {
    this.#closing.abort()
    for (const { consumer } of this.#sources.values()) void consumer.close()
  }

  get #shareBytes(): number {
    return Math.ceil(BUFFER_BYTES / this.partitions.length)
  }

  async #startGuard(): Promise<void> {
    const { guard } = this.#options
    if (guard === undefined) return
    const check = () => guard.check([...this.partitions])
    await retry(this.#context, check)
    void this.#repeat(async () => {
      await this.#context.pause(GUARD_INTERVAL_MS, this.#closing.signal)
      if (!this.#closing.signal.aborted) await check()
    })
  }

  async #repeat(work: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing
    while (!signal.aborted) {
      try {
        await work()
      } catch (error) {
        if (error instanceof KafkaError && error.retriable) await this.#context.pause(RETRY_BACKOFF_MS, signal)
        else if (!signal.aborted) {
          this.#failure = { error }
          this.close()
          this.#options.onChange()
        }
      }
    }
  }

  async #poll({ consumer, own }: Source): Promise<void> {
    const all = await consumer.poll({ signal: this.#closing.signal })
    for (const fetched of all) {
      const partition = own.get(fetched.place.partition)!
      await this.#options.guard?.checkFetch(partition, fetched)
      partition.accept(fetched)
      this.bytesRead += fetched.records.bytes.length
      if (partition.bufferedBytes >= this.#shareBytes) consumer.pause(partition.place)
    }
    if (all.length > 0) this.#options.onChange()
  }

  async #readMetadata(): Promise<void> {
    const { inputs } = this.#options
    const metadata = await this.#context.cluster.metadata([...new Set(inputs.map(({ table }) => table.topic))])
    for (const input of inputs) {
      const { topic } = input.table
      const { errorCode, topicId, partitions } = metadata.topics.find(({ name }) => name === topic)!
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw topicReplaced(topic)
      checked(errorCode, `cannot read topic ${topic}`)
      const source = this.#sources.get(input) ?? this.#addSource(input, topicId)
      if (source.topicId !== topicId) throw topicReplaced(topic)
      if (partitions.length > source.partitionCount) await this.#addPartitions(input, source, partitions.length)
    }
  }

  #addSource(input: PlanInput, topicId: string): Source {
    // The query waits for a partition that is unavailable, however long that takes.
    const context = { ...this.#context, retryTimeoutMs: Infinity }
    const { limitOf } = this.#options
    const consumer = new Consumer(context, {
      readCommitted: true,
      topicIds: new Map([[input.table.topic, topicId]]),
      outOfRange: (position, log) => {
        throw outOfRange(position, log)
      },
      ...(limitOf && { endOf: ({ partition }) => limitOf(input, partition) }),
      returnsEmpty: true,
      partitionBytesMax: () => Math.ceil(this.#shareBytes / 2),
      fetchWaitMs: FETCH_WAIT_MS,
      fetchGapMs: FETCH_GAP_MS,
      leadersAgeMsMax: METADATA_AGE_MS
    })
    const source = { consumer, topicId, own: new Map(), partitionCount: 0 }
    this.#sources.set(input, source)
    return source
  }

  async #addPartitions(input: PlanInput, source: Source, count: number): Promise<void> {
    const { consumer, topicId, own, partitionCount } = source
    const { topic } = input.table
    const places = Array.from({ length: count }, (_, partition) => ({ topic, partition })).slice(partitionCount)
    const starts = places.map(({ partition }) => this.#options.startOf(input, topicId, partition))
    const earliest = starts.includes('earliest')
      ? await offsetsAt(this.#context.cluster, places, logPlace.earliest)
      : []
    const positions = starts.flatMap((start, index) =>
      start === undefined ? [] : { ...places[index]!, offset: start === 'earliest' ? earliest[index]!.offset : start }
    )
    for (const position of positions) {
      const limit = this.#options.limitOf?.(input, position.partition)
      const saved = this.#options.trailOf?.(input, topicId, position.partition)
      const trail = saved ?? { first: position.offset, records: 0, safeSinceMs: this.#context.clock.wallMs() }
      const partition = new InputPartition(input, { ...position, topicId, limit, trail })
      partition.noteLimit(this.#context.clock.monotonicMs())
      own.set(position.partition, partition)
      this.partitions.push(partition)
      this.#options.onPartition(partition)
    }
    source.partitionCount = count
    consumer.assign(positions)
    consumer.wake()
  }
}
