import { yieldToEventLoop } from '@gregor/base'
import {
  checked,
  type Cluster,
  type Connection,
  endOffsets,
  fetchRecords,
  KafkaError,
  logPlace,
  offsetsAt,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { type CommandContext, wait } from '../commands/context.ts'
import { isOldFormat } from '../records/core/batches.ts'
import { TIERED_VERSION_MIN } from '../records/source-queries.ts'
import { type Chunk, DamagedBatchError, type Log, type Side } from './batch-cursor.ts'

const FETCH_BYTES = 1 << 20
const RETRY_MS = 250
/** Allows for a leader election, and for a slow read from tiered storage. */
const PATIENCE_MS = 30_000
/** A new leader's high watermark lags for a moment, so it takes this long to believe that a log has no more records. */
const END_MS = 3000
const SLICE_MS = 4
const nothingMore: Chunk = { bytes: Buffer.alloc(0), batches: [], nextOffset: Infinity }

export interface ReadSettings {
  readonly bytesPerSecond: number | undefined
  /** Resolves when the reading may go on. Rejects, but not with a KafkaError, if it must end. */
  readonly proceed: () => Promise<void>
}

/** Reads the partitions of one cluster as a consumer, at a limited rate. */
export class LogReader {
  bytes = 0
  readonly #context: CommandContext
  readonly #side: Side
  readonly #cluster: Cluster
  readonly #settings: ReadSettings
  #dueMs = 0
  #sliceEndMs = 0
  /** Shared by all partitions, so that a cluster that is down is not awaited once for each of them. */
  #failingSinceMs: number | undefined

  constructor(context: CommandContext, side: Side, cluster: Cluster, settings: ReadSettings) {
    this.#context = context
    this.#side = side
    this.#cluster = cluster
    this.#settings = settings
  }

  logOf(place: TopicPartition, readCommitted: boolean): Log {
    return {
      side: this.#side,
      unpackedBytesMax: this.#context.unpackedBytesMax,
      read: (offset) => this.#read(place, offset, readCommitted),
      startOffset: () => this.#patiently(() => this.#offset(place, logPlace.earliest)),
      stableOffset: async () =>
        (await this.#patiently(() => endOffsets(this.#cluster, [place], { readCommitted: true })))[0]!.offset,
      rest: () => this.#rest()
    }
  }

  #read(place: TopicPartition, offset: number, readCommitted: boolean): Promise<Chunk> {
    const { clock } = this.#context
    const bytesMax = Math.min(FETCH_BYTES, Math.ceil((this.#settings.bytesPerSecond ?? Infinity) / 4))
    let emptySinceMs: number | undefined
    const attempt = async (leader: Connection): Promise<Chunk> => {
      const [fetched] = await fetchRecords(leader, [{ ...place, offset }], { waitMs: 500, bytesMax, readCommitted })
      if (fetched === undefined) throw new KafkaError('the response is empty, possibly because of a quota')
      const { errorCode, records, nextOffset, highWatermark } = fetched
      const isOld = isOldFormat(records.bytes)
      if (errorCode === ErrorCode.CORRUPT_MESSAGE || (isOld && this.#side === 'mirror'))
        throw new DamagedBatchError(this.#side, offset)
      if (isOld) throw new KafkaError(`offset ${offset} has a format from before Kafka 0.11`, { retriable: false })
      if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE) checked(errorCode, `offset ${offset}`)
      if (nextOffset > offset) return { bytes: records.bytes, batches: records.batches, nextOffset }
      const start = await this.#offset(place, logPlace.earliest)
      if (start > offset) return { ...nothingMore, nextOffset: start }
      emptySinceMs ??= clock.monotonicMs()
      // A mirror that has become shorter is being copied again. A read from tiered storage can time out.
      const mayHaveEnded = this.#side === 'source' || highWatermark > offset
      if (mayHaveEnded && clock.monotonicMs() - emptySinceMs > END_MS) {
        const hasTiers = (leader.served.get(ListOffsetsApi.key)?.max ?? 0) >= TIERED_VERSION_MIN
        if (!hasTiers || (await this.#offset(place, logPlace.earliestLocal)) <= offset) return nothingMore
      }
      throw new KafkaError(`no records are returned for offset ${offset}`)
    }
    return this.#patiently(() => this.#cluster.withLeader(place, attempt)).then(async (chunk) => {
      await this.#pay(chunk.bytes.length)
      return chunk
    })
  }

  async #offset(place: TopicPartition, timestamp: number): Promise<number> {
    return (await offsetsAt(this.#cluster, [place], timestamp))[0]!.offset
  }

  async #patiently<Value>(attempt: () => Promise<Value>): Promise<Value> {
    const { clock } = this.#context
    const reasons = new Set<string>()
    for (let sinceMs: number | undefined; ; await wait(this.#context, RETRY_MS)) {
      await this.#settings.proceed()
      try {
        const value = await attempt()
        this.#failingSinceMs = undefined
        return value
      } catch (error) {
        if (!(error instanceof KafkaError) || error instanceof DamagedBatchError) throw error
        // The first reason may be the cause of the others, as when a damaged replica is taken offline.
        reasons.add(error.message)
        sinceMs ??= this.#failingSinceMs ??= clock.monotonicMs()
        if (error.retriable && clock.monotonicMs() - sinceMs < PATIENCE_MS) continue
        throw new KafkaError(`the ${this.#side} cannot be read: ${[...reasons].join('; ')}`, { cause: error })
      }
    }
  }

  async #pay(bytes: number): Promise<void> {
    this.bytes += bytes
    const { bytesPerSecond } = this.#settings
    if (bytesPerSecond === undefined) return
    const { clock } = this.#context
    const dueMs = (this.#dueMs = Math.max(this.#dueMs, clock.monotonicMs()) + (1000 * bytes) / bytesPerSecond)
    for (; clock.monotonicMs() < dueMs; await this.#settings.proceed())
      await wait(this.#context, Math.min(1000, Math.ceil(dueMs - clock.monotonicMs())))
  }

  #rest(): Promise<void> | undefined {
    const { clock } = this.#context
    if (clock.monotonicMs() < this.#sliceEndMs) return undefined
    return yieldToEventLoop(this.#context).then(() => void (this.#sliceEndMs = clock.monotonicMs() + SLICE_MS))
  }
}
