import { pause, type Scheduler, ZERO_TOPIC_ID } from '@gregor/base'
import { type Connection, type Dial, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi, type FetchRequest } from '@gregor/protocol/messages/fetch'
import { ListOffsetsApi, type ListOffsetsRequest } from '@gregor/protocol/messages/list-offsets'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import {
  OffsetForLeaderEpochApi,
  type OffsetForLeaderEpochRequest
} from '@gregor/protocol/messages/offset-for-leader-epoch'
import { BatchLog } from './batch-log.ts'

export class SourceLog extends BatchLog {
  override epochs: [number, number][] = [[0, 0]]
  epoch = 0
  /** Defaults to the log end. */
  highWatermark: number | undefined
  /** Defaults to the high watermark. */
  lastStableOffset: number | undefined
  /** The aborted transactions that a read_committed fetch returns. */
  aborted: { producerId: number; firstOffset: number }[] = []
  errorCode = 0
  /** Overrides the records that each fetch returns. It is called with the fetch offset. */
  serve: ((offset: number, records: Buffer) => Buffer) | undefined

  elect(epoch = this.epoch + 1): void {
    this.epochs.push([(this.epoch = epoch), this.end])
  }
}

interface SessionEntry {
  readonly log: SourceLog
  readonly name: { readonly topic: string; readonly topicId: string }
  asked: FetchRequest['topics'][number]['partitions'][number]
  reported?: string
}

/** One broker that serves logs by Kafka's rules, with fetch sessions, long polls and quotas. It has one topic. */
export class LogSource {
  topic = 'orders'
  topicId: string = 'orders-id'
  logs: SourceLog[] = []
  isDown = false
  isDeleted = false
  grantsSessions = true
  throttleTimeMs = 0
  roundTripMs = 2
  /** The number of bytes that a connection can transfer per round trip. */
  windowBytes = Infinity
  readonly connections: Connection[] = []
  readonly requests: { readonly key: number; readonly message: object }[] = []
  readonly sessions = new Map<number, { epoch: number; entries: Map<number, SessionEntry> }>()
  readonly #scheduler: Scheduler
  #sessionIds = 0

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  readonly dial: Dial = async (address) => {
    const request = async ({ key }: { key: number }, message: never, { max = Infinity } = {}) => {
      this.requests.push({ key, message })
      await pause(this.#scheduler, this.roundTripMs / 2)
      const response = await this.#respond(key, message, max >= 13)
      await pause(this.#scheduler, this.roundTripMs / 2)
      if (this.isDown) connection.close()
      if (!connection.open) throw new KafkaError('source:1 closed the connection')
      return response
    }
    const served = new Map([[FetchApi.key, { min: 0, max: 17 }]])
    const close = () => void Object.assign(connection, { open: false })
    const connection = { address, served, open: true, request, close } as unknown as Connection
    if (this.isDown) throw new KafkaError('nothing listens at source:1')
    this.connections.push(connection)
    return connection
  }

  #respond(key: number, message: never, usesIds: boolean): Promise<object> | object {
    if (key === MetadataApi.key) return this.#metadata()
    if (key === ListOffsetsApi.key) return this.#starts(message)
    if (key === OffsetForLeaderEpochApi.key) return this.#epochEnds(message)
    return this.#fetch(message, usesIds)
  }

  #metadata(): object {
    const partitions = this.logs.map(({ epoch }, partitionIndex) => ({
      partitionIndex,
      leaderId: 1,
      leaderEpoch: epoch
    }))
    const errorCode = this.isDeleted ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : 0
    const topics = [{ name: this.topic, topicId: this.topicId, errorCode, partitions }]
    return { clusterId: 'source', brokers: [{ nodeId: 1, host: 'source', port: 1, rack: null }], topics }
  }

  #errorOf(log: SourceLog | undefined, epoch: number): number {
    if (log === undefined || this.isDeleted || !this.logs.includes(log)) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    return log.errorCode || (epoch === log.epoch ? 0 : ErrorCode.FENCED_LEADER_EPOCH)
  }

  #starts({ topics }: ListOffsetsRequest): object {
    const partitions = topics[0]!.partitions.map(({ partitionIndex, currentLeaderEpoch }) => {
      const log = this.logs[partitionIndex]
      return { partitionIndex, errorCode: this.#errorOf(log, currentLeaderEpoch), offset: log?.start }
    })
    return { topics: [{ name: this.topic, partitions }] }
  }

  #epochEnds({ topics }: OffsetForLeaderEpochRequest): object {
    const partitions = topics[0]!.partitions.map(({ partition, currentLeaderEpoch, leaderEpoch: asked }) => {
      const log = this.logs[partition]!
      const { epoch = asked, endOffset } = asked > log.epoch ? { epoch: -1, endOffset: -1 } : log.endOfEpoch(asked)
      return { partition, errorCode: this.#errorOf(log, currentLeaderEpoch), leaderEpoch: epoch, endOffset }
    })
    return { topics: [{ topic: this.topic, partitions }] }
  }

  async #fetch(request: FetchRequest, usesIds: boolean): Promise<object> {
    // The request was never encoded, so omitted fields have not been filled in with their defaults.
    const sent: Partial<FetchRequest> = request
    const { sessionEpoch = -1, forgottenTopicsData = [] } = sent
    const isFull = sessionEpoch <= 0
    const session = isFull
      ? { epoch: 0, entries: new Map<number, SessionEntry>() }
      : this.sessions.get(request.sessionId)
    if (session?.epoch !== Math.max(0, sessionEpoch))
      return { errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: 0, throttleTimeMs: 0, responses: [] }
    session.epoch++
    if (isFull) this.sessions.delete(request.sessionId)
    const sessionId = isFull ? (sessionEpoch === 0 && this.grantsSessions ? ++this.#sessionIds : 0) : request.sessionId
    if (sessionId > 0) this.sessions.set(sessionId, session)
    const name = usesIds ? { topic: '', topicId: this.topicId } : { topic: this.topic, topicId: ZERO_TOPIC_ID }
    for (const asked of request.topics.flatMap(({ partitions }) => partitions))
      session.entries.set(asked.partition, {
        log: this.logs[asked.partition]!,
        name,
        ...session.entries.get(asked.partition),
        asked
      })
    for (const partition of forgottenTopicsData.flatMap(({ partitions }) => partitions))
      session.entries.delete(partition)
    const hasNews = ({ log, asked }: SessionEntry) =>
      asked.fetchOffset < (log.highWatermark ?? log.end) || this.#errorOf(log, asked.currentLeaderEpoch) !== 0
    for (let waitedMs = 0; waitedMs < request.maxWaitMs && ![...session.entries.values()].some(hasNews); waitedMs += 50)
      await pause(this.#scheduler, 50)
    const { throttleTimeMs } = this
    const { responses, bytes } = this.#read(throttleTimeMs > 0 ? [] : [...session.entries.values()], request)
    if (bytes > this.windowBytes) await pause(this.#scheduler, Math.floor(bytes / this.windowBytes) * this.roundTripMs)
    return { errorCode: 0, sessionId, throttleTimeMs, responses }
  }

  #read(entries: readonly SessionEntry[], { maxBytes, isolationLevel }: FetchRequest) {
    let bytes = 0
    const responses = entries.flatMap((entry) => {
      const { log, asked } = entry
      const { fetchOffset: offset, partition: partitionIndex } = asked
      const highWatermark = log.highWatermark ?? log.end
      const isOutOfRange = offset < log.start || offset > log.end
      const errorCode =
        this.#errorOf(log, asked.currentLeaderEpoch) || (isOutOfRange ? ErrorCode.OFFSET_OUT_OF_RANGE : 0)
      const read = log.read(offset, highWatermark, Math.min(asked.partitionMaxBytes, maxBytes - bytes), bytes === 0)
      const records = errorCode === 0 ? (log.serve?.(offset, read) ?? read) : Buffer.alloc(0)
      bytes += records.length
      const reported = `${highWatermark} ${log.start}`
      if (errorCode === 0 && records.length === 0 && reported === entry.reported) return []
      entry.reported = reported
      const data = {
        partitionIndex,
        errorCode,
        highWatermark,
        lastStableOffset: log.lastStableOffset ?? highWatermark,
        abortedTransactions: isolationLevel === 1 ? log.aborted : null,
        logStartOffset: log.start,
        preferredReadReplica: -1,
        records
      }
      return [{ ...entry.name, partitions: [data] }]
    })
    return { responses, bytes }
  }
}
