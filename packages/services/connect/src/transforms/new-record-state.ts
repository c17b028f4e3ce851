import { bufferOf, fieldOf, perSchema, RecordError, type StructSchema } from '@gregor/data'
import type { Config, ConnectRecord, Header } from '../kit/index.ts'
import { javaText } from '../values/java-text.ts'
import { isChangeEvent } from './change-events.ts'
import { type Definition, replaceNullKey, type Transform } from './definition.ts'
import { FIELD_REFERENCE, parseReference, resolveReference } from './envelope-fields.ts'
import { extract } from './extract.ts'
import { type Row, structOf, withDefaults } from './structs.ts'

/** The prefix is optional, because a Protobuf message name does not include its package. */
const ENVELOPE_NAME = /(?:^|\.)Envelope$/

const MODE = 'delete.tombstone.handling.mode'
const deletedField = { name: '__deleted', schema: { type: 'string', optional: true } } as const

export const newRecordState: Definition<Transform> = {
  className: 'io.debezium.transforms.ExtractNewRecordState',
  keys: [
    {
      name: MODE,
      type: 'STRING',
      default: 'tombstone',
      choices: ['drop', 'tombstone', 'rewrite', 'rewrite-with-tombstone', 'delete-to-tombstone'],
      doc: 'Whether a delete event is dropped, becomes a tombstone, or becomes the old row with the field `__deleted`.'
    },
    { name: 'route.by.field', type: 'STRING', doc: 'A column whose value replaces the topic name.' },
    {
      name: 'add.fields',
      type: 'LIST',
      doc: 'Fields of the envelope to add to the row, such as `op,source.lsn:position`.'
    },
    { name: 'add.fields.prefix', type: 'STRING', default: '__', doc: 'The prefix of the added fields.' },
    { name: 'add.headers', type: 'LIST', doc: 'Fields of the envelope to add as headers.' },
    { name: 'add.headers.prefix', type: 'STRING', default: '__', doc: 'The prefix of the added headers.' },
    replaceNullKey
  ],
  check: (config) => [
    ...['add.fields', 'add.headers'].flatMap((key) =>
      config
        .list(key)
        .filter((entry) => !FIELD_REFERENCE.test(entry))
        .map((entry) => ({
          key,
          message: `Expected FIELD or STRUCT.FIELD, optionally with :NAME, but found ${entry}.`
        }))
    ),
    ...['drop.tombstones', 'delete.handling.mode']
      .filter((key) => config.given.has(key))
      .map((key) => ({ key, message: `Debezium has removed ${key}. Replace it with ${MODE}=${currentMode(config)}.` }))
  ],
  open
}

/** Returns the mode that is equivalent to the removed keys `drop.tombstones` and `delete.handling.mode`. */
function currentMode({ given }: Config): string {
  const keepsTombstones = given.get('drop.tombstones')?.trim().toLowerCase() === 'false'
  const deletes = given.get('delete.handling.mode')?.trim().toLowerCase()
  if (deletes === 'rewrite') return keepsTombstones ? 'rewrite-with-tombstone' : 'rewrite'
  return keepsTombstones || deletes === 'none' ? 'tombstone' : 'drop'
}

function open(config: Config): Transform {
  const mode = config.string(MODE)
  const isRewriting = mode.startsWith('rewrite')
  const replacesNull = isRewriting && config.boolean(replaceNullKey.name)
  const routeField = config.optional('route.by.field')
  const [fields, headers] = ['add.fields', 'add.headers'].map((key) =>
    config.list(key).map((entry) => parseReference(entry, config.string(`${key}.prefix`)))
  )
  const tombstoneHeaders = headers!
    .filter(({ field }) => field === 'op')
    .map(({ newName }) => ({ key: newName, value: Buffer.from('d') }))
  const planOf = perSchema((envelope: StructSchema) => {
    const added = fields!.flatMap((reference) => resolveReference(envelope, reference))
    const extra = [...(isRewriting ? [deletedField] : []), ...added.map(({ field }) => field)]
    return {
      added,
      headers: headers!.flatMap((reference) => resolveReference(envelope, reference)),
      schemaOf: perSchema((row: StructSchema) => structOf([...row.fields, ...extra], row))
    }
  })
  return (record) => {
    const { valueSchema: schema, value } = record
    if (value === null) return mode === 'rewrite-with-tombstone' ? withHeaders(record, tombstoneHeaders) : null
    if (schema === null) return requireNoEnvelope(record)
    if (schema.type !== 'struct' || !ENVELOPE_NAME.test(schema.name ?? '')) return record
    const after = extract({ schema, value }, 'after', false)
    const isDelete = after.value === null
    const state = isDelete ? extract({ schema, value }, 'before', false) : after
    if (isDelete && mode === 'drop') return null
    // A truncate has neither an old nor a new row, and no key. The delete of a key that a snapshot lacks may have no row.
    if (state.value === null) return record.key === null ? null : { ...record, valueSchema: null, value: null }
    if (state.schema?.type !== 'struct') throw new RecordError('The row in the envelope is not a struct.')
    const plan = planOf(schema)
    const routed = withHeaders(
      routeField
        ? {
            ...record,
            topic: topicOf(fieldOf(state.schema, state.value, routeField)?.value, routeField) || record.topic
          }
        : record,
      plan.headers.map(({ field, read }) => headerOf(field.name, field.schema, read(value as Row)))
    )
    if (isDelete && !isRewriting)
      return { ...routed, valueSchema: mode === 'tombstone' ? after.schema : null, value: null }
    const row = withDefaults(state.schema, state.value as Row, replacesNull)
    if (isRewriting) row.push(String(isDelete))
    for (const { read } of plan.added) row.push(read(value as Row))
    return { ...routed, valueSchema: plan.schemaOf(state.schema), value: row }
  }
}

/** Debezium would pass such a record on unchanged, and the sink would then receive the envelope instead of the row. */
function requireNoEnvelope(record: ConnectRecord): ConnectRecord {
  if (!isChangeEvent({ schema: null, value: record.value })) return record
  throw new RecordError(
    'The change event has no schema. Write the topic with schemas, or apply this transform in the source connector.'
  )
}

function topicOf(value: ConnectRecord['value'] | undefined, field: string): string {
  if (value === null) return ''
  if (typeof value !== 'string') throw new RecordError(`route.by.field needs a string column named ${field}.`)
  return value.trim() === '' ? '' : value
}

export function headerOf(key: string, schema: ConnectRecord['valueSchema'], value: ConnectRecord['value']): Header {
  if (value === null) return { key, value }
  const text = value instanceof Uint8Array ? bufferOf(value).toString('base64') : javaText(schema, value)
  return { key, value: Buffer.from(text) }
}

const withHeaders = (record: ConnectRecord, headers: readonly Header[]): ConnectRecord =>
  headers.length === 0 ? record : { ...record, headers: [...(record.headers ?? []), ...headers] }
