import { Consumer, type FetchPosition, logPlace, offsetsAt, retry, without } from '@gregor/client'
import { RecordError } from '@gregor/data'
import {
  type AssignedPartition,
  DataLossError,
  rangeOfHeaders,
  readOfHeaders,
  type Sink,
  type SinkBatch,
  type SinkContext,
  type SinkRecord,
  type SinkWriter
} from '../../kit/index.ts'
import type { BadRecord } from '../bad-records.ts'
import type { PlacedRecord } from '../output-topics.ts'
import { sinkStateRecord, topicRecord } from '../stored-offsets.ts'
import type { TaskParts } from '../task-parts.ts'
import { type RawBatch, rawBatches } from './batches.ts'
import { decodeRecords, Origin } from './decoder.ts'
import { endsOf, writeHalving } from './halving.ts'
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
  #discoveredAtMs = -Infinity
  #committedAtMs = -Infinity
  #committing: Promise<void> = Promise.resolve()

  constructor(parts: TaskParts) {
    this.#parts = parts
    this.#commits = new SinkCommits(parts)
    this.#inputs = new InputTopics(parts.context)
    this.#consumer = new Consumer(parts.kafka, {
      readCommitted: true,
      topicIds: this.#inputs.topicIds,
      prefetch: true,
      fetchBytesMax: FETCH_BYTES_MAX,
      leadersAgeMsMax: DISCOVERY_MS,
      outOfRange: (position, log) => {
        throw lostRecords(position, log)
      }
    })
  }

  async run(sink: Sink): Promise<void> {
    const writer = await sink.open(this.#sinkContext())
    try {
      while (!this.#parts.kafka.stopping.aborted) await this.#step(writer)
    } catch (error) {
      if (error instanceof RecordError || error instanceof DataLossError)
        this.#commits.advance((await writer.flush?.()) ?? [])
      throw error
    } finally {
      // The offsets before a bad record are committed too, so that the task restarts at that record.
      await Promise.allSettled([this.#commits.commitOffsets(), writer.close()])
    }
  }

  async #step(writer: SinkWriter): Promise<void> {
    const { clock, stopping } = this.#parts.kafka
    if (clock.monotonicMs() - this.#discoveredAtMs >= DISCOVERY_MS) await this.#discover(writer)
    const fetched = await this.#consumer.poll(this.#commits.hasUncommitted ? { waitMs: COMMIT_INTERVAL_MS } : {})
    for (const batch of rawBatches(fetched)) {
      if (stopping.aborted) return
      await this.#process(batch, writer)
    }
    if (clock.monotonicMs() - this.#committedAtMs < COMMIT_INTERVAL_MS) return
    await this.#committing
    this.#committedAtMs = clock.monotonicMs()
    // The commit runs concurrently with the next batch. If it fails, the error is thrown before the next commit starts.
    this.#committing = this.#commits.commitOffsets()
    this.#committing.catch(() => {})
  }

  async #discover(writer: SinkWriter): Promise<void> {
    const { kafka, context } = this.#parts
    const isFirst = this.#discoveredAtMs === -Infinity
    const added = await retry(kafka, async () =>
      this.#inputs.update((await kafka.cluster.metadata(this.#inputs.names)).topics)
    )
    if (added.length > 0) await this.#assign(added, writer, isFirst)
    this.#discoveredAtMs = kafka.clock.monotonicMs()
    const { missing } = this.#inputs
    context.report({
      partitions: this.#consumer.positions.length,
      missingTopics: missing.length > 0 ? missing.join() : null
    })
  }

  async #assign(partitions: readonly AssignedPartition[], writer: SinkWriter, isFirst: boolean): Promise<void> {
    const { kafka, context, stored } = this.#parts
    const committed = await this.#commits.load(partitions)
    const ofTarget = await writer.assign(partitions, committed)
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
    // This write fails if a successor has started, so the target never stores a position that is out of date.
    const topics = new Set(partitions.map(({ topic }) => topic))
    await this.#commits.writeState(Array.from(topics, (topic) => topicRecord(topic, true)))
    await writer.write({ records: [], ends: starts })
    // Committing the start offsets makes the lag visible, and lets a successor detect whether retention deleted any
    // records before the first write.
    this.#commits.advance(starts)
    await this.#commits.commitOffsets()
  }

  async #process({ origins, ends }: RawBatch, writer: SinkWriter): Promise<void> {
    const { codec, badRecords } = this.#parts
    const ports = {
      write: async (batch: SinkBatch) => this.#commits.advance(await writer.write(batch)),
      reject: (record: SinkRecord, error: Error) => this.#reject(record, error)
    }
    for (const origin of writer.endRead === undefined ? [] : origins) {
      const { headers } = origin.record
      const read = rangeOfHeaders(headers) && readOfHeaders(headers)
      if (read?.range !== undefined) await writer.endRead?.(origin, read.source, read.range)
    }
    const records: SinkRecord[] = []
    const letters: PlacedRecord[] = []
    const onBadRecord = async (bad: BadRecord) => void letters.push(...(await badRecords.handle(bad)))
    const failure = await decodeRecords(origins, records, { codec, onBadRecord }).catch((error: unknown) => ({ error }))
    // The target may store offsets itself, so dead letters must be durable before the records are written to the
    // target.
    if (letters.length > 0) await this.#commits.write(letters)
    await writeHalving({ records, ends: failure === undefined ? ends : endsOf(records) }, ports)
    if (failure !== undefined) throw failure.error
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
