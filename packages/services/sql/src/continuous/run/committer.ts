import { type CommittedOffset, partitionText, Producer, unlessFailed } from '@gregor/client'
import type { TaskContext } from '@gregor/jobs'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import { type Checkpoint, checkpointKey } from './checkpoint.ts'
import { OutputWriter } from './output-writer.ts'
import type { PackedRows } from './packed-rows.ts'
import { rejectedRecords } from './rejected.ts'
import type { Progress } from './running-query.ts'

/** Writes results, state and offsets in Kafka transactions. After any failure, the task must start again. */
export class Committer {
  /** The offset after the last record that this task wrote to the state topic. */
  stateOffset = 0
  readonly #context: TaskContext<QueryConfig>
  readonly #producer: Producer
  readonly #output: OutputWriter
  readonly #rejectedBytesMax: number
  #isOpen = false

  constructor(context: TaskContext<QueryConfig>, rejectedBytesMax: number) {
    const { transactionalId, stateTopic, job } = context
    this.#context = context
    this.#rejectedBytesMax = rejectedBytesMax
    this.#producer = new Producer(context, {
      transaction: { transactionalId },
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

  /** Removes the rows of an earlier definition of the view, as part of the next commit. */
  async clearView(): Promise<void> {
    const keys = await this.#output.liveKeys()
    this.#begin()
    this.#output.deleteKeys(keys)
  }

  /** Starts writing the results of a step. Returns the number of rejected records. */
  async write({ rows, rejections }: Progress): Promise<number> {
    if (rows.count + rejections.length === 0) return 0
    const { clock, job } = this.#context
    this.#begin()
    this.#output.write(rows)
    const rejected = rejectedRecords(rejections, { timestamp: clock.wallMs(), bytesMax: this.#rejectedBytesMax })
    for (const record of rejected) this.#producer.append(rejectedTopicOf(job.name), 0, record)
    await this.#producer.ready()
    return rejected.length
  }

  async commit(state: PackedRows, checkpoint: Checkpoint): Promise<void> {
    const { clock, stateTopic, groupId, task } = this.#context
    const producer = this.#producer
    const timestamp = clock.wallMs()
    this.#begin()
    state.forEach(({ key, value }) => producer.append(stateTopic, 0, { key, value, timestamp }))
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
