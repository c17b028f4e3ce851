import { printJson } from '@gregor/data'
import type { HttpRequest } from '@gregor/http'
import { errors, RestCode, restError } from '../errors.ts'
import { Fields, parsedBody } from '../input/fields.ts'
import { Encoder } from '../schemas/encoder.ts'
import type { Field } from '../schemas/decoder.ts'
import { partitionOf } from '../topics.ts'
import { TopicWriter, type WriteResult } from '../writing/topic-writer.ts'
import { type Format, formatOf, schemaTypeOf } from './media-types.ts'

interface Column {
  readonly data: readonly (Buffer | null)[]
  readonly schemaId: number | null
}

interface Body {
  readonly format: Format
  readonly fields: Fields
  readonly records: readonly Fields[]
}

/** Nothing is written unless all records can be encoded. `offsets` reports the leader's error for each record. */
export async function produce(request: HttpRequest, fixedPartition?: number): Promise<object> {
  const format = formatOf(request.contentType)
  const writer = await TopicWriter.open(request, request.param('topic'))
  const fields = new Fields(await parsedBody(request, writer.recordBytesMax), RestCode.malformed)
  const body = { format, fields, records: recordsIn(fields) }
  const partitions = body.records.map((record) => fixedPartition ?? record.integer('partition'))
  for (const partition of partitions) if (partition !== undefined) partitionOf(writer.topic, partition)
  const keys = await columnOf(request, body, 'key')
  const values = await columnOf(request, body, 'value')
  const results = await writer.write(
    partitions.map((partition, index) => ({
      partition,
      key: keys.data[index] ?? null,
      value: values.data[index] ?? null
    }))
  )
  return { offsets: results.map(offsetOf), key_schema_id: keys.schemaId, value_schema_id: values.schemaId }
}

function recordsIn(body: Fields): Fields[] {
  const records = body.objects('records') ?? []
  if (records.length === 0)
    throw errors.invalid(
      '"records" must have at least one record, as in {"records":[{"value":…}]}. To send a record without that list, use POST /v3/clusters/{cluster}/topics/{topic}/records. To send a plain value, use POST /v1/topics/{topic}.'
    )
  return records.map((record) => record.only(['key', 'value', 'partition'], RestCode.invalid))
}

async function columnOf(request: HttpRequest, { format, fields, records }: Body, field: Field): Promise<Column> {
  if (format === 'binary') return { data: records.map((record) => record.base64(field) ?? null), schemaId: null }
  const texts = records.map((record) => record.json(field)).map((json) => (json === undefined ? null : printJson(json)))
  if (format === 'json')
    return { data: texts.map((text) => (text === null ? null : Buffer.from(text))), schemaId: null }
  const id = fields.integer(`${field}_schema_id`)
  const text = fields.text(`${field}_schema`)
  if (id === undefined && text === undefined) {
    if (texts.every((given) => given === null)) return { data: texts, schemaId: null }
    const code = field === 'key' ? RestCode.noKeySchema : RestCode.noValueSchema
    throw restError(code, `The records have ${field}s, so the body needs "${field}_schema" or "${field}_schema_id".`)
  }
  // A schema id determines the schema type, so keys and values can use different types.
  const choice = id === undefined ? { field, type: schemaTypeOf[format], text } : { field, id }
  const encoder = await Encoder.find(request, choice)
  const items = texts.map((text) => ({ text }))
  const data = await encoder.encodeOrFail(items, (index) => `"records[${index}].${field}"`, { isStandardJson: true })
  return { data, schemaId: encoder.schema.id }
}

function offsetOf(result: WriteResult): object {
  if (!('error' in result)) return { partition: result.partition, offset: result.offset, error_code: null, error: null }
  const { status, code, message } = result.error
  const errorCode = status === 403 || status === 503 ? code : RestCode.kafkaFailed
  return { partition: null, offset: null, error_code: errorCode, error: message }
}
