import { RecordError } from '@gregor/data'
import type { ConnectRecord, SourceBatch } from '../../kit/index.ts'
import type { TaskParts } from '../task-parts.ts'
import { topicOffsets } from './topic-offsets.ts'

/** Leaves out the record that says that a table is empty, if the table's topic has never had a record. */
export class EmptyReads {
  readonly #parts: Pick<TaskParts, 'kafka' | 'codec' | 'stored'>
  /** The source's topics in this run, whose records may not have reached the brokers yet. */
  readonly #topics = new Set<string>()

  constructor(parts: Pick<TaskParts, 'kafka' | 'codec' | 'stored'>) {
    this.#parts = parts
  }

  async filter(batch: SourceBatch): Promise<SourceBatch> {
    let { records } = batch
    let previous: string | undefined
    for (const record of batch.records) {
      if (record.read?.isFiller && record.read.isFirst && (await this.#isNeedless(record)))
        records = records.filter((one) => one !== record)
      else if (record.topic !== previous) this.#topics.add((previous = record.topic))
    }
    return records === batch.records ? batch : { ...batch, records }
  }

  async #isNeedless(record: ConnectRecord): Promise<boolean> {
    const { kafka, stored } = this.#parts
    if (this.#topics.has(record.topic)) return false
    const topic = this.#targetOf(record)
    // A transform drops the record, so only the connector's own history tells whether it had a topic.
    if (topic === undefined) return stored.topics.length === 0
    if (!/^[\w.-]{1,249}$/.test(topic)) return true
    return (await topicOffsets(kafka, topic))?.offsets.every((offset) => offset === 0) ?? true
  }

  #targetOf(record: ConnectRecord): string | undefined {
    try {
      return this.#parts.codec.transform(record)?.topic
    } catch (error) {
      if (error instanceof RecordError) return undefined
      throw error
    }
  }
}
