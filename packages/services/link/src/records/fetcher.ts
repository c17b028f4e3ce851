import { groupBy } from '@gregor/base'
import { Alarm, checked, type Connection, FETCH_BY_NAME_MAX } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi, type FetchResponse, type PartitionData } from '@gregor/protocol/messages/fetch'
import { sourceProblem } from '../source.ts'
import { applyFetched } from './apply-fetched.ts'
import { checkFetched, type Findings } from './check-fetched.ts'
import type { CopyContext } from './copy-context.ts'
import { type FetchPosition, FetchSession, type SessionRequest } from './core/fetch-session.ts'
import type { MirrorPartition, SourceLeader } from './mirror-partition.ts'
import { smallSendBuffer, throttled } from './problems.ts'
import type { QueriedBroker } from './source-queries.ts'

interface FetchedBroker extends QueriedBroker, SourceLeader {
  readonly hasTopicIds: boolean
  fetched(bytes: number, durationMs: number, nowMs: number): void
  checkEndGap(partition: MirrorPartition, nowMs: number): void
}

const PARTITION_BYTES = 8 << 20
/** The recovery point of an idle partition lags by at most twice this wait, plus two round trips. */
const MAX_WAIT_MS = 250
/** After a small response, the next fetch waits until this time has passed, so that it gets several batches at once. */
const INTERVAL_MS_MIN = 20
const SMALL_RESPONSE_BYTES = 256 << 10
/**
 * Partitions that are up to date may run this far ahead of the link's rate limit. The other partitions then wait
 * longer.
 */
const OVERDRAFT_MS = 500
/** A connection that had no partitions for this long is closed. */
const IDLE_MS = 30_000
/**
 * If the gap between two fetches is longer than this, a fetch by topic name might not notice that the topic was deleted
 * and re-created.
 */
const UNWATCHED_MS_MAX = 500
const THROTTLE_REPORTED_MS = 10_000

const sessionErrors: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR
])

/**
 * A partition's first request asks for little more than the high watermark, which determines the connection that the
 * partition will use.
 */
const positionOf = ({ copy, route }: MirrorPartition): FetchPosition => ({
  offset: copy.nextOffset,
  epoch: route!.epoch,
  maxBytes: copy.sourceEndOffset === undefined ? 1 : PARTITION_BYTES
})

/** One connection to a source broker, with one fetch session and one fetch at a time. */
export class Fetcher {
  readonly isCatchUp: boolean
  /** The send time of the last fetch whose response confirmed that the partitions it omitted were unchanged. */
  confirmedMs = -Infinity
  readonly #context: CopyContext
  readonly #broker: FetchedBroker
  readonly #session = new FetchSession<MirrorPartition>()
  /** The partitions, keyed by both topic name and topic id, because a response may use either one. */
  readonly #topics = new Map<string, Map<number, MirrorPartition>>()
  /**
   * Maps each topic name to its id at the source. The id is still needed to remove a partition from the fetch session.
   */
  readonly #topicIds = new Map<string, string>()
  readonly #alarm: Alarm
  #connection: Connection | undefined
  #isRunning = false
  #notBeforeMs = 0
  #respondedMs = 0
  #throttledMs = -Infinity

  constructor(context: CopyContext, broker: FetchedBroker, isCatchUp: boolean) {
    this.#context = context
    this.#broker = broker
    this.isCatchUp = isCatchUp
    this.#alarm = new Alarm(broker.source.pause)
  }

  get size(): number {
    return this.#session.members.size
  }

  add(partition: MirrorPartition): void {
    const { topicId } = partition.route!
    const partitions = this.#topics.get(partition.topic) ?? new Map<number, MirrorPartition>()
    // The broker's session may still contain this partition from an earlier `MirrorPartition` or an earlier topic with
    // the same name.
    const isReplaced = (partitions.get(partition.partition) ?? partition) !== partition
    if (isReplaced) this.#session.reset()
    partitions.set(partition.partition, partition)
    this.#topics.set(partition.topic, partitions).set(`id:${topicId}`, partitions)
    this.#topicIds.set(partition.topic, topicId)
    this.#session.add(partition)
    partition.fetcher = this
    this.#alarm.ring()
    if (!this.#isRunning) void this.#run()
  }

  remove(partition: MirrorPartition): void {
    this.#session.delete(partition)
  }

  /** Returns the bottleneck that limits this connection's catch-up rate, if it is one that the operator can fix. */
  bottleneck(nowMs: number): LinkProblem | undefined {
    const { id, meter } = this.#broker
    if (nowMs - this.#throttledMs < THROTTLE_REPORTED_MS) return throttled(id)
    const windowBytes = meter.limitingWindowBytes(nowMs)
    if (windowBytes === undefined || this.#context.rate.waitMs(nowMs) > 0) return undefined
    return smallSendBuffer(id, windowBytes, meter.roundTripMs)
  }

  async #run(): Promise<void> {
    const { memory, ports } = this.#context
    this.#isRunning = true
    memory.connections++
    try {
      for (let usedMs = ports.clock.monotonicMs(); !this.#broker.source.stopping.aborted;) {
        this.#alarm.reset()
        const nowMs = ports.clock.monotonicMs()
        if (this.size > 0) usedMs = nowMs
        else if (nowMs - usedMs > IDLE_MS) break
        const delayMs = this.#delayMs(nowMs)
        if (delayMs > 0) await this.#alarm.sleep(Math.min(delayMs, 1000))
        else if (this.#connection?.open === true) await this.#fetch(this.#connection)
        else await this.#connect()
      }
    } catch (error) {
      const problem = sourceProblem(error, this.#context.link)
      if (problem.code === 'source-failed') this.#context.logger.warn({ error }, 'A fetch from the source failed')
      for (const partition of this.#session.members) partition.fail(problem, { isTransient: true })
    }
    this.#connection?.close()
    this.#topics.clear()
    this.#topicIds.clear()
    memory.connections--
    this.#isRunning = false
  }

  async #connect(): Promise<void> {
    // The broker may have restarted with a different log since it last responded.
    this.#compareAgain()
    this.#connection = await this.#broker.source.cluster.separate(this.#broker.id)
    this.#session.reset()
  }

  #compareAgain(): void {
    for (const partition of this.#session.members) if (partition.hasResponse) partition.restart()
  }

  #delayMs(nowMs: number): number {
    const { rate, memory } = this.#context
    if (this.size === 0 || !memory.allowsFetch(this.isCatchUp, this.#alarm.ring)) return Infinity
    return Math.max(this.#notBeforeMs - nowMs, rate.waitMs(nowMs) - (this.isCatchUp ? 0 : OVERDRAFT_MS))
  }

  async #fetch(connection: Connection): Promise<void> {
    const { ports, rate, memory } = this.#context
    const usesIds = this.#broker.hasTopicIds && connection.served.get(FetchApi.key)!.max > FETCH_BY_NAME_MAX
    if (!usesIds && ports.clock.monotonicMs() - this.#respondedMs > UNWATCHED_MS_MAX) this.#compareAgain()
    if (this.size === 0) return
    const request = this.#session.nextRequest(positionOf)
    // Small responses limit how far a fetch can overshoot the rate limit.
    const maxBytes = Math.ceil(
      Math.min(
        this.#broker.meter.usefulResponseBytes,
        memory.responseBytes,
        rate.bytesPerSecond / 4 / memory.connections
      )
    )
    const sentMs = ports.clock.monotonicMs()
    const response = await connection.request(
      FetchApi,
      {
        maxWaitMs: request.isComplete ? MAX_WAIT_MS : 0,
        minBytes: 1,
        maxBytes,
        isolationLevel: 0,
        ...this.#sessionFields(request)
      },
      // A large response can take a long time on a slow network.
      { max: usesIds ? Infinity : FETCH_BY_NAME_MAX, extraMs: 60_000 }
    )
    const nowMs = (this.#respondedMs = ports.clock.monotonicMs())
    const findings = await checkFetched(ports, response)
    const { throttleTimeMs, errorCode } = response
    this.#session.respondedWith(errorCode === ErrorCode.NONE ? response.sessionId : 0)
    if (!sessionErrors.has(errorCode)) checked(errorCode, `source broker ${this.#broker.id} rejected a fetch`)
    const bytes = response.responses.reduce(
      (sum, { partitions }) => partitions.reduce((own, { records }) => own + (records?.length ?? 0), sum),
      0
    )
    this.#broker.fetched(bytes, nowMs - sentMs, nowMs)
    this.#apply(response, sentMs, findings)
    rate.spend(bytes, nowMs)
    // A broker that throttles a fetch omits the partitions that have records (KIP-219).
    if (throttleTimeMs > 0) this.#throttledMs = nowMs
    else if (errorCode === ErrorCode.NONE && request.sessionEpoch > 0) this.confirmedMs = sentMs
    const isSmall = bytes < SMALL_RESPONSE_BYTES && (bytes === 0 || !this.isCatchUp)
    this.#notBeforeMs = Math.max(nowMs + throttleTimeMs, isSmall ? sentMs + INTERVAL_MS_MIN : 0)

    if (bytes === 0 && throttleTimeMs === 0 && errorCode === ErrorCode.NONE && this.isCatchUp)
      for (const partition of this.#session.members) this.#broker.checkEndGap(partition, nowMs)
  }

  #sessionFields({ sessionId, sessionEpoch, listed, forgotten }: SessionRequest<MirrorPartition>) {
    const named = (topic: string) => ({ topic, topicId: this.#topicIds.get(topic)! })
    const topics = Array.from(
      groupBy(listed, ([{ topic }]) => topic),
      ([topic, entries]) => ({
        ...named(topic),
        partitions: entries.map(([{ partition }, { offset, epoch, maxBytes }]) => ({
          partition,
          fetchOffset: offset,
          currentLeaderEpoch: epoch,
          partitionMaxBytes: maxBytes
        }))
      })
    )
    const forgottenTopicsData = Array.from(
      groupBy(forgotten, ({ topic }) => topic),
      ([topic, partitions]) => ({ ...named(topic), partitions: partitions.map(({ partition }) => partition) })
    )
    return { sessionId, sessionEpoch, topics, forgottenTopicsData }
  }

  #apply({ responses }: FetchResponse, sentMs: number, findings: ReadonlyMap<PartitionData, Findings>): void {
    for (const { topic, topicId, partitions } of responses) {
      const members = this.#topics.get(topic === '' ? `id:${topicId}` : topic)
      for (const data of partitions) {
        const partition = members?.get(data.partitionIndex)
        if (partition === undefined || !this.#session.wasRequested(partition)) continue
        const { offset, maxBytes } = positionOf(partition)
        applyFetched(this.#context, partition, data, { sentMs, findings: findings.get(data) })
        if (partition.fetcher !== this) continue
        if (partition.copy.nextOffset !== offset || maxBytes !== PARTITION_BYTES) this.#session.move(partition)
        this.#broker.attach(partition)
      }
    }
  }
}
