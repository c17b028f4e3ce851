import { groupBy } from '@gregor/base'
import { Consumer, type FetchPosition, logPlace, offsetsAt, partitionText, retry, without } from '@gregor/client'
import { RecordError } from '@gregor/data'
import type { Takeover } from '@gregor/metadata'
import {
  type AssignedPartition,
  DataLossError,
  rangeOfHeaders,
  readOfHeaders,
  readOfStaleKey,
  type KafkaOffset,
  type Sink,
  type SinkContext,
  type SinkRecord,
  type SinkWriter
} from '../../kit/index.ts'
import { topicRouter } from '../../transforms/routed-topic.ts'
import type { CapturedTable, TopicLimits } from '../calls.ts'
import { sinkStateRecord, topicRecord } from '../stored-offsets.ts'
import type { TaskParts } from '../task-parts.ts'
import { type Activity, Backlog } from './backlog.ts'
import { BatchDecoder } from './batch-decoder.ts'
import { type RawBatch, rawBatches } from './batches.ts'
import { Origin } from './decoder.ts'
import { ExpiredDeletes } from './expired-deletes.ts'
import { Holds } from './holds.ts'
import { InputTopics } from './input-topics.ts'
import { SinkCommits } from './sink-commits.ts'
import { topicHistory } from './topic-history.ts'

const COMMIT_INTERVAL_MS = 250
/** How often the task looks for new topics and partitions. */
const DISCOVERY_MS = 2000
const FETCH_BYTES_MAX = 1 << 20

/**
 * One task of a sink. It reads its partitions without joining the group, because the job runner has already assigned
 * the task to a broker.
 */
export class SinkTask {
  readonly #parts: TaskParts
  readonly #commits: SinkCommits
  readonly #inputs: InputTopics
  readonly #consumer: Consumer
  readonly #decoder: BatchDecoder
  readonly #holds: Holds
  readonly #activity: Activity
  /** The positions that the consumer has found to be outside their partitions. */
  readonly #lost = new Map<string, { readonly position: KafkaOffset; readonly error: Error }>()
  /** The topics that are new, or that had an obstacle at the last report. */
  #unreported = new Set<string>()
  /** Only for a writer that follows the reads of tables. */
  #expired: ExpiredDeletes | undefined
  #isBehind = true
  #partitionCount = 0
  #discoveredAtMs = -Infinity
  #committedAtMs = -Infinity
  #committing: Promise<void> = Promise.resolve()

  constructor(parts: TaskParts, activity: Activity) {
    this.#parts = parts
    this.#activity = activity
    this.#decoder = new BatchDecoder(parts)
    this.#commits = new SinkCommits(parts)
    this.#inputs = new InputTopics(parts.context)
    this.#consumer = new Consumer(parts.kafka, {
      readCommitted: true,
      topicIds: this.#inputs.topicIds,
      prefetch: true,
      fetchBytesMax: FETCH_BYTES_MAX,
      leadersAgeMsMax: DISCOVERY_MS,
      outOfRange: (position, log) => {
        this.#lost.set(partitionText(position), { position, error: lostRecords(position, log) })
        return position.offset
      }
    })
    this.#holds = new Holds(this.#consumer, parts.kafka.clock)
  }

  async run(sink: Sink): Promise<void> {
    const context = this.#sinkContext()
    const writer = await sink.open(context)
    const limitsOf = (topic: string) => this.#parts.kafka.call('connect.topicLimits', { topic }) as Promise<TopicLimits>
    if (writer.recallRead !== undefined) this.#expired = new ExpiredDeletes({ ...context, limitsOf })
    const { clock, config, stopping } = context
    const flush = async (): Promise<void> => this.#commits.advance((await writer.flush?.()) ?? [])
    const backlog = new Backlog({
      clock,
      consumer: this.#consumer,
      holds: this.#holds,
      activity: this.#activity,
      tolerates: config.optional('errors.tolerance') === 'all',
      write: async (batch) => this.#commits.advance(await writer.write(batch)),
      reject: (record, error) => this.#reject(record, error),
      flush
    })
    try {
      while (!stopping.aborted) await this.#step(writer, backlog)
    } catch (error) {
      if (error instanceof RecordError || error instanceof DataLossError) await flush()
      throw error
    } finally {
      // The offsets before a bad record are committed too, so that the task restarts at that record.
      await Promise.allSettled([this.#commits.commitOffsets(), writer.close()])
    }
  }

  async #step(writer: SinkWriter, backlog: Backlog): Promise<void> {
    const { clock, stopping } = this.#parts.kafka
    if (clock.monotonicMs() - this.#discoveredAtMs >= DISCOVERY_MS) {
      await this.#discover(writer, backlog)
      this.#reportTopics(backlog)
      this.#parts.status.dropInherited()
      await this.#expired?.check((topic) => !this.#isBehind && !this.#unreported.has(topic))
    }
    this.#holds.retryDue()
    const hasWork = this.#commits.hasUncommitted || this.#holds.size > 0
    const fetched = await this.#consumer.poll({
      waitMs: Math.min(backlog.dueInMs, hasWork ? COMMIT_INTERVAL_MS : Infinity)
    })
    const bytes = fetched.reduce((sum, { records }) => sum + records.bytes.length, 0)
    this.#isBehind = bytes >= FETCH_BYTES_MAX / 2
    if (this.#holds.size > 0 || this.#isBehind) this.#activity.busyAtMs = clock.monotonicMs()
    const lost = [...this.#lost.values()]
    this.#lost.clear()
    for (const batch of rawBatches(fetched)) {
      if (stopping.aborted) return
      await this.#process(batch, writer, backlog)
    }
    for (const { position, error } of lost) await backlog.hold(position, error)
    await backlog.retry()
    this.#reportTopics(backlog)
    const states = this.#parts.status.takeUnsaved()
    if (states.length > 0) await this.#commits.writeState(states)
    if (clock.monotonicMs() - this.#committedAtMs < COMMIT_INTERVAL_MS) return
    await this.#committing
    this.#committedAtMs = clock.monotonicMs()
    // The commit runs concurrently with the next batch. If it fails, the error is thrown before the next commit starts.
    this.#committing = this.#commits.commitOffsets()
    this.#committing.catch(() => {})
  }

  async #discover(writer: SinkWriter, backlog: Backlog): Promise<void> {
    const { kafka, context } = this.#parts
    const isFirst = this.#discoveredAtMs === -Infinity
    const added = await retry(kafka, async () =>
      this.#inputs.update((await kafka.cluster.metadata(this.#inputs.names)).topics)
    )
    if (added.length > 0) backlog.start(await this.#assign(added, writer, isFirst))
    this.#discoveredAtMs = kafka.clock.monotonicMs()
    const { missing } = this.#inputs
    context.report({
      partitions: (this.#partitionCount += added.length),
      missingTopics: missing.length > 0 ? missing.join() : null
    })
  }

  async #assign(
    partitions: readonly AssignedPartition[],
    writer: SinkWriter,
    isFirst: boolean
  ): Promise<KafkaOffset[]> {
    const { kafka, context, stored, status } = this.#parts
    const committed = await this.#commits.load(partitions)
    const ofTarget = await writer.assign(await this.#withTakeovers(partitions), committed)
    const known = [...ofTarget, ...without(committed, ofTarget)]
    // `latest` applies only to topics that the connector sees for the first time at startup. Any other partition
    // without an offset was added or re-created later, so all of its records are new.
    const isLatest = isFirst && context.config.optional('consumer.override.auto.offset.reset') === 'latest'
    const unknown = without(partitions, known)
    const atEnd = isLatest ? unknown.filter(({ topic }) => !stored.topics.includes(topic)) : []
    const offsetsOf = (places: readonly AssignedPartition[], time: number) =>
      retry(kafka, () => offsetsAt(kafka.cluster, places, time, { readCommitted: true }))
    const fresh = [
      ...(await offsetsOf(atEnd, logPlace.latest)),
      ...(await offsetsOf(without(unknown, atEnd), logPlace.earliest))
    ]
    const starts = [...known, ...fresh].map(({ topic, partition, offset }) => ({ topic, partition, offset }))
    this.#consumer.assign(starts)
    this.#expired?.start(starts, writer.bufferMs ?? 0)
    const stopped = starts.filter(({ topic }) => status.inheritedStop(topic) !== undefined)
    const ends = await retry(kafka, () => offsetsAt(kafka.cluster, stopped, logPlace.latest, { readCommitted: true }))
    const endOf = new Map(ends.map((end) => [partitionText(end), end.offset]))
    for (const start of stopped)
      if (start.offset !== endOf.get(partitionText(start)))
        this.#holds.inherit(start, status.inheritedStop(start.topic)!)
    for (const { topic } of starts) this.#unreported.add(topic)
    // This write fails if a successor has started, so the target never stores a position that is out of date.
    const topics = new Set(partitions.map(({ topic }) => topic))
    await this.#commits.writeState(Array.from(topics, (topic) => topicRecord(topic, true)))
    await writer.write({ records: [], ends: starts })
    // Committing the start offsets makes the lag visible, and lets a successor detect whether retention deleted any
    // records before the first write.
    this.#commits.advance(starts)
    await this.#commits.commitOffsets()
    return starts
  }

  async #withTakeovers(partitions: readonly AssignedPartition[]): Promise<AssignedPartition[]> {
    const ofTopics = new Map<string, Takeover[]>()
    for (const topic of new Set(partitions.map((place) => place.topic)))
      ofTopics.set(topic, (await this.#parts.kafka.call('connect.takeovers', { topic })) as Takeover[])
    return partitions.map((place) => ({
      ...place,
      takeovers: ofTopics
        .get(place.topic)!
        .map(({ atMs, offsets }) => ({ atMs, offset: offsets[place.partition] ?? 0 }))
    }))
  }

  async #process(raw: RawBatch, writer: SinkWriter, backlog: Backlog): Promise<void> {
    const isWanted = (place: KafkaOffset): boolean => !this.#holds.isSuspended(place)
    const { origins, ends } = raw.ends.every(isWanted)
      ? raw
      : { origins: raw.origins.filter(isWanted), ends: raw.ends.filter(isWanted) }
    for (const origin of writer.endRead === undefined ? [] : origins) {
      const { headers } = origin.record
      const read = rangeOfHeaders(headers) && readOfHeaders(headers)
      if (read?.range !== undefined) await writer.endRead?.(origin, read.source, read.range)
      if (read?.range?.isComplete) await this.#expired?.endRead(origin.topic, origin.record.timestamp)
      const lacking = readOfStaleKey(headers)
      if (lacking !== undefined) await writer.recallRead?.(origin, lacking.source, lacking.range)
    }
    const { batch, letters, stops } = await this.#decoder.decode({ origins, ends })
    // The target may store offsets itself, so dead letters must be durable before the records are written to the
    // target.
    if (letters.length > 0) await this.#commits.write(letters)
    await backlog.write(batch)
    for (const { position, error } of stops) await backlog.hold(position, error)
  }

  /** A topic is shown as stopped if any of its partitions is. */
  #reportTopics(backlog: Backlog): void {
    const { clock, reportTable } = this.#parts.context
    const obstacles = backlog.obstacles.sort(
      (a, b) => Number(a.stoppedAtMs > b.stoppedAtMs) - Number(a.stoppedAtMs < b.stoppedAtMs)
    )
    const byTopic = groupBy(obstacles, ({ topic }) => topic)
    for (const topic of this.#unreported) if (!byTopic.has(topic)) reportTable(topic, { state: 'streaming' })
    for (const [topic, [first]] of byTopic) {
      const isStopped = clock.monotonicMs() >= first!.stoppedAtMs
      reportTable(topic, isStopped ? { state: 'stopped', reason: first!.reason } : { state: 'streaming' })
    }
    this.#unreported = new Set(byTopic.keys())
  }

  async #reject({ origin }: SinkRecord, error: Error): Promise<void> {
    if (!(origin instanceof Origin)) throw error
    await this.#commits.write(await this.#parts.badRecords.handle(origin.asBad('TASK_PUT', error)))
  }

  #sinkContext(): SinkContext {
    const { kafka, codec, context, stored } = this.#parts
    return {
      ...context,
      history: topicHistory(kafka, codec),
      sourceTables: async (topics) => {
        const route = topicRouter(context.config)
        const tables = (await kafka.call('connect.sourceTables', topics)) as CapturedTable[]
        return tables.flatMap((table) => {
          const routedTopic = route(table.topic)
          return routedTopic === undefined ? [] : { ...table, routedTopic }
        })
      },
      reject: (record, error) => ('origin' in record ? this.#reject(record, error) : Promise.reject(error)),
      state: {
        get: (key) => stored.sinkState.get(key),
        put: async (entries) => {
          await this.#commits.writeState(Array.from(entries, ([key, value]) => sinkStateRecord(key, value)))
          for (const [key, value] of entries) {
            if (value === null) stored.sinkState.delete(key)
            else stored.sinkState.set(key, value)
          }
        }
      }
    }
  }
}

function lostRecords(
  { topic, partition, offset }: FetchPosition,
  log: { readonly start: number; readonly end: number }
): Error {
  const place = `topic ${topic}, partition ${partition}`
  const [what, next] =
    offset < log.start
      ? [`Offsets ${offset} to ${log.start - 1} of ${place} were deleted before the connector wrote them`, log.start]
      : [`The connector is at offset ${offset} of ${place}, but that partition ends at ${log.end}`, log.end]
  return new DataLossError(
    `${what}. To continue, stop the connector, alter its offset for that partition to ${next}, and resume it.`
  )
}
