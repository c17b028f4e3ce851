import { fieldOf, RecordError } from '@gregor/data'
import {
  type ConnectRecord,
  type DeleteForm,
  type SourceBatch,
  type SourceOffset,
  TableError
} from '../../kit/index.ts'
import { plainJson } from '../../values/plain-json.ts'
import type { BadRecord, Stage } from '../bad-records.ts'
import { type OutputTopics, type PlacedRecord, sizeOf } from '../output-topics.ts'
import type { Codec } from '../task-parts.ts'
import type { EncodedBatch } from './batch-queue.ts'
import type { DemandedSchemas } from './demanded-schemas.ts'
import type { OwedMarks } from './read-marks.ts'
import { deletesOf } from './stale-keys/events.ts'
import type { WrittenTopics } from './written-topics.ts'

export interface EncoderPorts {
  readonly codec: Codec
  readonly topics: Pick<OutputTopics, 'get' | 'makeRoom'>
  readonly schemas: DemandedSchemas
  readonly marks: OwedMarks
  /** Set for a source that can read its tables again. */
  readonly written?: Pick<WrittenTopics, 'note'> | undefined
  readonly deleteForm: DeleteForm
  readonly onBadRecord: (bad: BadRecord) => Promise<readonly PlacedRecord[]>
}

/**
 * Applies the transforms and converters. This function awaits only when it encounters a new topic, a new schema or a
 * bad record.
 */
export async function encodeBatch(
  { records, offsets, onRefused }: SourceBatch,
  nowMs: number,
  { codec, topics, schemas, marks, written, deleteForm, onBadRecord }: EncoderPorts
): Promise<EncodedBatch> {
  const placed: PlacedRecord[] = []
  /** The offsets that stop a table, by the table's topic. */
  const stops = new Map<string, readonly SourceOffset[]>()
  const readOf = (record: ConnectRecord, mark = record.read!) => ({
    source: record.topic,
    mark,
    deletes: mark.isLast ? deletesOf(record, deleteForm, codec.transform) : undefined
  })
  // The table's next record gets the mark, but the stale keys cannot wait for one.
  const drop = (record: ConnectRecord, isLost: boolean): void => {
    marks.keep(record, isLost)
    if (!record.read?.isLast) return
    const read = { ...readOf(record, isLost ? { ...record.read, isIncomplete: true } : record.read), isUnwritten: true }
    if (read.deletes !== undefined)
      placed.push({ topic: read.deletes.topic, partition: 0, key: null, value: null, timestamp: nowMs, bytes: 0, read })
  }
  for (const given of records) {
    if (stops.size > 0 && stops.has(given.topic)) continue
    const original = marks.addTo(given)
    let stage: Stage = 'TRANSFORMATION'
    try {
      const record = codec.transform(original)
      if (record === null) {
        drop(original, false)
        continue
      }
      stage = 'KAFKA_PRODUCE'
      let topic = topics.get(record.topic)
      if (topic instanceof Promise) topic = await topic
      // A truncate has no key, and any key would make it look like a row.
      if (topic.limits.isCompacted && isTruncate(record)) {
        drop(original, false)
        continue
      }
      stage = 'KEY_CONVERTER'
      let key = codec.key.encode(record.topic, record.keySchema, record.key)
      if (key instanceof Promise) key = await key
      stage = 'VALUE_CONVERTER'
      let value = codec.value.encode(record.topic, record.valueSchema, record.value)
      if (value instanceof Promise) value = await value
      stage = 'KAFKA_PRODUCE'
      const { timestamp = nowMs, headers: own = noHeaders, read: mark } = record
      const headers = mark === undefined ? own : marks.headersOf(original.topic, own)
      const encoded = { key, value, timestamp, headers }
      const bytes = sizeOf(encoded)
      if (bytes > topic.limits.bytesMax) topic = await topics.makeRoom(topic.name, bytes)
      if (topic.limits.validated) await schemas.check(topic, encoded)
      if (timestamp !== nowMs) topic.checkTimestamp(timestamp, nowMs)
      const one = topic.place(encoded, record.partition)
      written?.note(given.topic, topic)
      placed.push(mark === undefined ? one : Object.assign(one, { read: readOf(original, mark) }))
    } catch (error) {
      try {
        if (!(error instanceof RecordError)) throw error
        placed.push(...(await onBadRecord(badRecord(original, stage, error))))
        drop(original, true)
      } catch (refusal) {
        if (onRefused === undefined || !(refusal instanceof RecordError || refusal instanceof TableError)) throw refusal
        stops.set(given.topic, onRefused(given, refusal.message))
      }
    }
  }
  return { records: placed, offsets: stops.size === 0 ? offsets : [...offsets, ...[...stops.values()].flat()] }
}

const isTruncate = ({ key, read, valueSchema, value }: ConnectRecord): boolean =>
  key === null && read !== undefined && fieldOf(valueSchema, value, 'op')?.value === 't'

const noHeaders: NonNullable<ConnectRecord['headers']> = []

/** The converter may be the cause of the error, so the dead letter stores the record as plain JSON. */
function badRecord(record: ConnectRecord, stage: Stage, error: Error): BadRecord {
  const key = record.key === null ? null : plainJson(record.keySchema, record.key)
  return {
    from: `a record for topic ${record.topic}`,
    key: key === null ? null : Buffer.from(key),
    value: record.value === null ? null : Buffer.from(plainJson(record.valueSchema, record.value)),
    headers: record.headers ?? noHeaders,
    stage,
    error
  }
}
