import { type CommittedOffset, endOffsets, partitionText, Producer, retry, unlessFailed } from '@gregor/client'
import type { TaskContext } from '@gregor/jobs'
import type { NewRecord } from '@gregor/protocol'
import { replay } from '@gregor/runtime/replay'
import { type Correction, writeCorrections } from '../compare/differences.ts'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { type Checkpoint, checkpointKey } from './checkpoint.ts'
import { OutputWriter } from './output-writer.ts'
import type { PackedRows } from './packed-rows.ts'
import { causesOf, rejectedRecords, rejectedRow } from './rejected.ts'
import type { Progress } from './running-query.ts'

/** Deleting a key twice does no harm, so the memory for avoiding it can be limited. */
const DELETED_KEYS_MAX = 500_000

/** Takes what the steps of a query produce. */
export interface StepSink extends Pick<Committer, 'stateOffset' | 'commit'> {
  write(progress: Progress): Promise<string[]>
}

export interface CommitterOptions {
  readonly rejectedBytesMax: number
  /** The switch to a new build is one transaction, which may take much longer than the usual ones. */
  readonly timeoutMs?: number | undefined
}

interface StateRecords {
  forEach(visit: (record: Pick<NewRecord, 'key' | 'value'>) => void): void
}

/** Writes results, state and offsets in Kafka transactions. After any failure, the task must start again. */
export class Committer {
  /** The offset after the last record that this task wrote to the state topic. */
  stateOffset = 0
  readonly #context: TaskContext<QueryConfig>
  readonly #producer: Producer
  readonly #output: OutputWriter
  readonly #rejectedBytesMax: number
  #isOpen = false

  constructor(context: TaskContext<QueryConfig>, { rejectedBytesMax, timeoutMs }: CommitterOptions) {
    const { transactionalId, stateTopic, job } = context
    this.#context = context
    this.#rejectedBytesMax = rejectedBytesMax
    this.#producer = new Producer(context, {
      transaction: { transactionalId, ...(timeoutMs !== undefined && { timeoutMs }) },
      onWritten: ({ topic }, records, baseOffset) => {
        if (topic === stateTopic && baseOffset >= 0) this.stateOffset = baseOffset + records
      }
    })
    this.#output = new OutputWriter(context, this.#producer, job.name, job.config)
  }

  /** Aborts the open transaction of the previous task, and prevents that task from ever writing again. */
  fence(): Promise<void> {
    return this.#producer.initTransactions()
  }

  /** Starts writing the results of a step. Returns the cause of each rejected record. */
  async write({
    rows,
    rejections,
    failedRows = []
  }: Pick<Progress, 'rows' | 'rejections' | 'failedRows'>): Promise<string[]> {
    if (rows.count + rejections.length + failedRows.length === 0) return []
    const { clock } = this.#context
    this.#begin()
    this.#output.write(rows)
    const options = { timestamp: clock.wallMs(), bytesMax: this.#rejectedBytesMax }
    const rejected = [...rejectedRecords(rejections, options), ...failedRows.map((row) => rejectedRow(row, options))]
    await this.reject(rejected)
    return causesOf(rejected)
  }

  reject(records: readonly NewRecord[]): Promise<void> {
    this.#begin()
    for (const record of records) this.#producer.append(rejectedTopicOf(this.#context.job.name), 0, record)
    return this.#producer.ready()
  }

  correct(corrections: readonly Correction[]): Promise<void> {
    const { job, clock } = this.#context
    this.#begin()
    return writeCorrections(this.#producer, { topic: job.name, nowMs: clock.wallMs() }, corrections)
  }

  /** Deletes all saved state rows, whatever their layout. Returns the `stateFrom` for the rows that follow. */
  async deleteState(): Promise<number> {
    const { cluster, clock, stateTopic: topic } = this.#context
    const place = { topic, partition: 0 }
    const end = (await retry(this.#context, () => endOffsets(cluster, [place])))[0]!.offset
    const [deleted, timestamp] = [new Set<string>(), clock.wallMs()]
    this.#begin()
    for await (const { records } of replay(this.#context, place, { end })) {
      if (deleted.size > DELETED_KEYS_MAX) deleted.clear()
      for (const { key, value } of records) {
        const text = key!.toString('latin1')
        if (value === null || deleted.has(text)) continue
        deleted.add(text)
        this.#producer.append(topic, 0, { key, value: null, timestamp })
      }
      await this.#producer.ready()
    }
    await this.#producer.flush()
    return Math.max(end, this.stateOffset)
  }

  writeState(state: StateRecords): Promise<void> {
    this.#appendState(state)
    return this.#producer.ready()
  }

  async commit(state: PackedRows, checkpoint: Checkpoint): Promise<void> {
    const { clock, stateTopic, groupId, task } = this.#context
    const producer = this.#producer
    const timestamp = clock.wallMs()
    this.#appendState(state)
    const [key, value] = [Buffer.from(checkpointKey(task)), Buffer.from(JSON.stringify(checkpoint))]
    producer.append(stateTopic, 0, { key, value, timestamp })
    await Promise.all([producer.flush(), producer.sendOffsets(groupId, groupOffsets(checkpoint))])
    // If the outcome is unknown, the next task learns it from the state topic.
    this.#isOpen = false
    await producer.commitTransaction()
  }

  /** An open transaction would block the readers of the output until the next task starts. */
  async abort(): Promise<void> {
    if (this.#isOpen) await unlessFailed(this.#producer.abortTransaction())
    this.#isOpen = false
  }

  #appendState(state: StateRecords): void {
    const { clock, stateTopic } = this.#context
    const timestamp = clock.wallMs()
    this.#begin()
    state.forEach(({ key, value }) => this.#producer.append(stateTopic, 0, { key, value, timestamp }))
  }

  #begin(): void {
    if (!this.#isOpen) this.#producer.beginTransaction()
    this.#isOpen = true
  }
}

/** A topic that is read both as a stream and as a table has two positions. The group gets the lower one. */
function groupOffsets({ partitions, watermarkMs }: Checkpoint): CommittedOffset[] {
  const metadata = JSON.stringify({ watermarkMs })
  const descending = partitions.toSorted((a, b) => b.offset - a.offset)
  const offsets = descending.map(({ topic, partition, offset }) => ({ topic, partition, offset, metadata }))
  return [...new Map(offsets.map((offset) => [partitionText(offset), offset])).values()]
}
