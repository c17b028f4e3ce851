import { groupBy } from '@gregor/base'
import {
  Alarm,
  checked,
  type ClientContext,
  type Connection,
  endOffsets,
  fetchRecords,
  KafkaError,
  leadersIn,
  logPlace,
  offsetsAt,
  partitionText,
  retry
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { PlanInput } from '../plan/plan.ts'
import { outOfRange, topicReplaced } from './input-errors.ts'
import { InputPartition } from './input-partition.ts'

const BUFFER_BYTES = 16 << 20
const FETCH_BYTES_MAX = 4 << 20
const FETCH_WAIT_MS = 500
/** When tailing a busy partition, fetching each batch as it arrives would cost more CPU time than the query. */
const FETCH_GAP_MS = 25
const RETRY_MS = 100
const METADATA_AGE_MS = 1000

export interface ReaderOptions {
  readonly inputs: readonly PlanInput[]
  /** Returns the first offset, or undefined if another task reads the partition. Throws if the topic was recreated. */
  readonly startOf: (input: PlanInput, topicId: string, partition: number) => number | 'earliest' | undefined
  readonly onPartition: (partition: InputPartition) => void
  /** Called when records have arrived, and after a failure. */
  readonly onChange: () => void
}

/**
 * Keeps the buffers of all input partitions filled, and notices new partitions. Unlike `Consumer`, it lets the caller
 * leave individual partitions unread, and it reports when a fetch last reached the end of each partition.
 */
export class InputReader {
  readonly partitions: InputPartition[] = []
  bytesRead = 0
  readonly #context: ClientContext
  readonly #options: ReaderOptions
  readonly #known = new Map<PlanInput, { readonly topicId: string; readonly partitions: number }>()
  readonly #loops = new Map<string, { readonly alarm: Alarm; connection?: Connection }>()
  readonly #closing = new AbortController()
  /** One Fetch request cannot name a partition twice, so each input has its own loop for each leader. */
  #assigned = new Map<string, InputPartition[]>()
  #refreshing: Promise<void> | undefined
  #failure: { readonly error: unknown } | undefined

  constructor(context: ClientContext, options: ReaderOptions) {
    this.#context = context
    this.#options = options
  }

  async start(): Promise<void> {
    await retry(this.#context, () => this.#refresh())
    void this.#repeat(async () => {
      await this.#context.pause(METADATA_AGE_MS, this.#closing.signal)
      if (!this.#closing.signal.aborted) await this.#refresh()
    })
  }

  check(): void {
    if (this.#failure !== undefined) throw this.#failure.error
  }

  /** Resumes the fetches that are waiting for buffer space. */
  resume(): void {
    for (const { alarm } of this.#loops.values()) alarm.ring()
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
    for (const { connection } of this.#loops.values()) connection?.close()
  }

  async #repeat(work: () => Promise<void>): Promise<void> {
    while (!this.#closing.signal.aborted) {
      try {
        await work()
      } catch (error) {
        if (error instanceof KafkaError && error.retriable) await this.#context.pause(RETRY_MS, this.#closing.signal)
        else if (!this.#closing.signal.aborted) {
          this.#failure = { error }
          this.close()
          this.#options.onChange()
        }
      }
    }
  }

  #refresh(): Promise<void> {
    return (this.#refreshing ??= this.#readMetadata().finally(() => (this.#refreshing = undefined)))
  }

  async #readMetadata(): Promise<void> {
    const { inputs } = this.#options
    const metadata = await this.#context.cluster.metadata([...new Set(inputs.map(({ table }) => table.topic))])
    for (const input of inputs) {
      const { topic } = input.table
      const { errorCode, topicId, partitions } = metadata.topics.find(({ name }) => name === topic)!
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw topicReplaced(topic)
      checked(errorCode, `cannot read topic ${topic}`)
      await this.#addPartitions(input, topicId, partitions.length)
    }
    const leaders = leadersIn(metadata)
    const leaderOf = ({ place }: InputPartition): number | undefined => leaders.get(partitionText(place))
    const led = this.partitions.filter((partition) => leaderOf(partition) !== undefined)
    this.#assigned = groupBy(led, (partition) => `${inputs.indexOf(partition.input)} ${leaderOf(partition)}`)
    // A fetch from a frozen broker would otherwise block until it times out.
    for (const [name, { connection }] of this.#loops) if (!this.#assigned.has(name)) connection?.close()
    for (const [name, [first]] of this.#assigned) {
      if (this.#loops.has(name)) continue
      const leader = leaderOf(first!)!
      this.#loops.set(name, { alarm: new Alarm(this.#context.pause) })
      void this.#repeat(() => this.#fetch(name, leader))
    }
  }

  async #addPartitions(input: PlanInput, topicId: string, count: number): Promise<void> {
    const { topic } = input.table
    const known = this.#known.get(input) ?? { topicId, partitions: 0 }
    if (known.topicId !== topicId) throw topicReplaced(topic)
    if (count <= known.partitions) return
    const places = Array.from({ length: count }, (_, partition) => ({ topic, partition })).slice(known.partitions)
    const starts = places.map(({ partition }) => this.#options.startOf(input, topicId, partition))
    const earliest = starts.includes('earliest')
      ? await offsetsAt(this.#context.cluster, places, logPlace.earliest)
      : []
    for (const [index, start] of starts.entries()) {
      if (start === undefined) continue
      const offset = start === 'earliest' ? earliest[index]!.offset : start
      const partition = new InputPartition(input, { partition: places[index]!.partition, topicId, offset })
      this.partitions.push(partition)
      this.#options.onPartition(partition)
    }
    this.#known.set(input, { topicId, partitions: count })
  }

  async #fetch(name: string, leader: number): Promise<void> {
    const { cluster, clock, pause } = this.#context
    const loop = this.#loops.get(name)!
    const all = this.#assigned.get(name) ?? []
    const shareBytes = Math.ceil(BUFFER_BYTES / this.partitions.length)
    const wanted = all.filter(({ bufferedBytes }) => bufferedBytes < shareBytes)
    loop.alarm.reset()
    if (wanted.length === 0) return loop.alarm.sleep(RETRY_MS)
    // The broker fills the response in order, so the partition that has waited the longest goes first.
    wanted.sort((a, b) => a.bufferedBytes - b.bufferedBytes || a.servedIn - b.servedIn)
    const waitMs = wanted.length < all.length ? 0 : FETCH_WAIT_MS
    const startedAtMs = clock.monotonicMs()
    try {
      if (loop.connection?.open !== true) loop.connection = await cluster.separate(leader)
      if (this.#closing.signal.aborted) return loop.connection.close()
      const positions = wanted.map(({ place, fetchOffset }) => ({ ...place, offset: fetchOffset }))
      const limits = { bytesMax: FETCH_BYTES_MAX, partitionBytesMax: Math.ceil(shareBytes / 2) }
      const topicIds = new Map(wanted.map(({ place, topicId }) => [place.topic, topicId]))
      const options = { waitMs, ...limits, readCommitted: true, topicIds }
      const results = await fetchRecords(loop.connection, positions, options)
      const byIndex = new Map(wanted.map((partition) => [partition.place.partition, partition]))
      // A former leader may respond after the new one has.
      const current = results.filter(
        ({ partition, records }) => byIndex.get(partition)?.fetchOffset === records.fromOffset
      )
      const bytes = current.reduce((sum, { records }) => sum + records.bytes.length, 0)
      for (const result of current)
        if (result.errorCode === ErrorCode.NONE)
          byIndex.get(result.partition)!.accept(result, { startedAtMs, hadRecords: bytes > 0 })
      this.bytesRead += bytes
      this.#options.onChange()
      for (const { partition, errorCode } of current) await this.#checkError(byIndex.get(partition)!, errorCode)
    } catch (error) {
      await this.#refresh()
      throw error
    }
    if (wanted.some(({ isCutShort }) => isCutShort)) return
    await (waitMs === 0 ? loop.alarm.sleep(RETRY_MS) : pause(FETCH_GAP_MS, this.#closing.signal))
  }

  async #checkError(partition: InputPartition, errorCode: number): Promise<void> {
    if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE)
      return checked(errorCode, `cannot read ${partitionText(partition.place)}`)
    const offsetAt = async (time: number) =>
      (await offsetsAt(this.#context.cluster, [partition.place], time))[0]!.offset
    const [start, end] = [await offsetAt(logPlace.earliest), await offsetAt(logPlace.latest)]
    if (partition.fetchOffset < start || partition.fetchOffset > end) throw outOfRange(partition, start)
    throw new KafkaError(`the leader of ${partitionText(partition.place)} has not caught up yet`)
  }
}
