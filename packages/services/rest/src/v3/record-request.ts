import { isJsonArray, isJsonObject, type Json, printJson } from '@gregor/data'
import { errors, RestCode } from '../errors.ts'
import { Fields } from '../input/fields.ts'
import { type SchemaChoice, subjectStrategies } from '../schemas/find-schema.ts'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

const schemaFields = ['subject', 'subject_name_strategy', 'schema_id', 'schema_version', 'schema']
const recordFields = ['partition_id', 'headers', 'key', 'value', 'timestamp']
/** The largest timestamp that a JavaScript Date can represent. */
const TIMESTAMP_MAX = 8.64e15

/** A key or value: either raw bytes, or JSON that still has to be encoded with a schema. */
type Data =
  | { readonly type: 'BINARY' | 'JSON' | 'STRING'; readonly bytes: Buffer | null }
  | { readonly choice: SchemaChoice; readonly text: string | null }

export interface RecordRequest extends Omit<OutgoingRecord, 'key' | 'value'> {
  readonly key: Data | undefined
  readonly value: Data | undefined
}

/** Parses one document from a request to the `records` endpoint. For common mistakes, the error explains the fix. */
export function streamedRecord(document: Json, topic: string): RecordRequest {
  if (isJsonArray(document))
    throw errors.malformed(
      'The body is a list. Send the records one after the other, without brackets and commas, or POST {"entries":[…]} to records:batch.'
    )
  const fields = new Fields(document, RestCode.malformed)
  if (fields.json('records') !== undefined)
    throw errors.malformed(
      `"records" is a field of the v2 API: POST this body to /topics/${topic} as application/vnd.kafka.json.v2+json. In v3, a record looks like {"value":{"type":"JSON","data":…}}.`
    )
  return recordOf(fields.only(recordFields))
}

export const batchedRecord = (entry: Fields): RecordRequest => recordOf(entry.only(['id', ...recordFields]))

function recordOf(fields: Fields): RecordRequest {
  const timestamp = fields.time('timestamp')
  if (timestamp !== undefined && timestamp > TIMESTAMP_MAX) throw fields.wrong('timestamp', 'in milliseconds')
  return {
    partition: fields.integer('partition_id'),
    timestamp,
    headers: (fields.objects('headers') ?? []).map((header) => ({
      key: header.text('name') ?? header.missing('name'),
      value: header.base64('value') ?? null
    })),
    key: dataOf(fields, 'key'),
    value: dataOf(fields, 'value')
  }
}

function dataOf(record: Fields, field: 'key' | 'value'): Data | undefined {
  if (record.json(field) === undefined) return undefined
  if (!isJsonObject(record.json(field)))
    throw record.wrong(
      field,
      'an object, as in {"type":"JSON","data":…}. A list in "data" is written as a single record. To write several records, send them one after the other, or use records:batch'
    )
  const fields = record.object(field)!.only(['type', 'data', ...schemaFields])
  const type = fields.choice('type', ['BINARY', 'JSON', 'STRING', 'AVRO', 'JSONSCHEMA', 'PROTOBUF'])
  const data = fields.json('data')
  const json = data === undefined ? null : printJson(data)
  if (type !== 'BINARY' && type !== 'JSON' && type !== 'STRING')
    return { choice: { ...choiceOf(fields, field), type: type === 'JSONSCHEMA' ? 'JSON' : type }, text: json }
  const needless = schemaFields.find((name) => fields.json(name) !== undefined)
  if (needless !== undefined) throw fields.wrong(needless, `omitted, because the type ${type} has no schema`)
  if (json === null) return { type, bytes: null }
  return {
    type,
    bytes: type === 'BINARY' ? fields.base64('data')! : Buffer.from(type === 'JSON' ? json : fields.text('data')!)
  }
}

function choiceOf(fields: Fields, field: 'key' | 'value'): SchemaChoice {
  const [first, second] = ['schema_id', 'schema_version', 'schema'].filter((name) => fields.json(name) !== undefined)
  if (second !== undefined) throw fields.wrong(second, `omitted, because "${first}" already identifies the schema`)
  return {
    field,
    id: fields.integer('schema_id'),
    version: fields.integer('schema_version', { min: 1 }),
    text: fields.text('schema'),
    subject: fields.name('subject'),
    strategy: fields.choice('subject_name_strategy', subjectStrategies)
  }
}
