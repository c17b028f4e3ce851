import type { ConsumerRecord } from '@gregor/client'
import { RecordError } from '@gregor/data'
import type { KafkaRecord } from '@gregor/protocol'
import type { KafkaOffset, SinkRecord } from '../../kit/index.ts'
import type { BadRecord, Stage } from '../bad-records.ts'
import type { Codec } from '../task-parts.ts'

/** The topic, partition and offset of a sink's record. It also keeps the original bytes, which a dead letter needs. */
export class Origin implements KafkaOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly #record: KafkaRecord

  constructor({ topic, partition }: Pick<ConsumerRecord, 'topic' | 'partition'>, record: KafkaRecord) {
    this.topic = topic
    this.partition = partition
    this.offset = record.offset
    this.#record = record
  }

  get record(): KafkaRecord {
    return this.#record
  }

  asBad(stage: Stage, error: Error): BadRecord {
    const { key, value, headers } = this.#record
    return { from: this, key, value, headers, stage, error }
  }
}

/**
 * Applies the converters and transforms, and adds the results to `decoded`. It awaits only when it meets a new schema
 * or a bad record. If it throws, `decoded` has the records before the failure.
 */
export async function decodeRecords(
  origins: readonly Origin[],
  decoded: SinkRecord[],
  { codec, onBadRecord }: { readonly codec: Codec; readonly onBadRecord: (bad: BadRecord) => Promise<void> }
): Promise<void> {
  for (const origin of origins) {
    const { topic, partition, record } = origin
    const { headers, timestamp } = record
    let stage: Stage = 'KEY_CONVERTER'
    try {
      let key = codec.key.decode(topic, record.key, headers)
      if (key instanceof Promise) key = await key
      stage = 'VALUE_CONVERTER'
      let value = codec.value.decode(topic, record.value, headers)
      if (value instanceof Promise) value = await value
      stage = 'TRANSFORMATION'
      const transformed = codec.transform({
        topic,
        partition,
        timestamp,
        keySchema: key.schema,
        key: key.value,
        valueSchema: value.schema,
        value: value.value,
        headers,
        origin
      })
      if (transformed !== null) decoded.push(transformed)
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      await onBadRecord(origin.asBad(stage, error))
    }
  }
}
