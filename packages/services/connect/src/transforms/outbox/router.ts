import { fieldOf, isTime, logicalOf, RecordError, type Schema, type TypedValue } from '@gregor/data'
import type { Config, ConnectRecord } from '../../kit/index.ts'
import { isChangeEvent } from '../change-events.ts'
import type { Definition, Transform } from '../definition.ts'
import { headerOf } from '../new-record-state.ts'
import { checkRoute, openRoute } from '../routing.ts'
import { structOf } from '../structs.ts'
import { expandJson } from './json-payload.ts'
import { outboxKeys, PLACEMENTS } from './keys.ts'
import { SharedSchemas } from './shared-schemas.ts'

const PLACEMENT = /^([^:]+):(header|envelope|partition)(?::([^:]+))?$/i

/** Turns the rows that an application inserts into an outbox table into the events that they describe. */
export const outboxRouter: Definition<Transform> = {
  className: 'io.debezium.transforms.outbox.EventRouter',
  keys: outboxKeys,
  replacesRow: true,
  check: (config) => [
    ...checkRoute(config, 'route.topic.'),
    ...config
      .list(PLACEMENTS)
      .filter((entry) => !PLACEMENT.test(entry))
      .map((entry) => ({
        key: PLACEMENTS,
        message: `Expected COLUMN:header, COLUMN:envelope or COLUMN:partition, optionally with :NAME, but found ${entry}.`
      }))
  ],
  open(config) {
    const route = openEventRoute(config)
    const isUpdateFatal = config.string('table.op.invalid.behavior') === 'fatal'
    return (record) => {
      const { valueSchema: schema, value } = record
      if (value === null) return null
      if (!isChangeEvent({ schema, value })) return record
      if (schema === null) throw new RecordError('The change event has no schema. Apply this transform in the source.')
      const op = fieldOf(schema, value, 'op')!.value
      if (op === 'u' && isUpdateFatal) throw new RecordError('A row of the outbox table was updated.')
      return op === 'c' || op === 'r' ? route(record, fieldOf(schema, value, 'after')!) : null
    }
  }
}

function openEventRoute(config: Config): (record: ConnectRecord, row: TypedValue) => ConnectRecord {
  const [idName, keyName, payloadName, timeName, versionName] = [
    'id',
    'key',
    'payload',
    'timestamp',
    'schema.version'
  ].map((part) => config.optional(`table.field.event.${part}`) || undefined)
  const [routeName, topicOf] = [config.string('route.by.field'), openRoute(config, 'route.topic.')]
  const placements = config.list(PLACEMENTS).map((entry) => {
    const [, name, place, alias] = PLACEMENT.exec(entry)!
    return { name: name!, place: place!.toLowerCase(), alias: alias ?? name! }
  })
  const hasEnvelope = placements.some(({ place }) => place === 'envelope')
  const ignoresMissing = config.string('table.field.additional.missing') === 'ignore'
  const hasTombstones = config.boolean('route.tombstone.on.empty.payload')
  const expansion = config.boolean('table.expand.json.payload') && {
    keepsNulls: config.string('table.json.payload.null.behavior') !== 'ignore',
    keepsEmptyArrays: config.string('table.json.payload.empty.array.behavior') !== 'ignore'
  }
  const schemas = new SharedSchemas()
  // An event is not a row, so it must not take part in a read of the table, and the row's partition does not apply.
  return ({ read: _read, partition: _partition, ...record }, row) => {
    const column = (name = ''): TypedValue => fieldOf(row.schema, row.value, name) ?? missing(name)
    const placed = (wanted: string) =>
      placements
        .filter(({ name, place }) => place === wanted && !(ignoresMissing && !fieldOf(row.schema, row.value, name)))
        .map(({ name, alias }) => ({ name: alias, ...column(name) }))
    const [key, stored, route] = [column(keyName), column(payloadName), column(routeName).value]
    if (typeof route !== 'string') throw new RecordError(`The column ${routeName} must be a string, and not null.`)
    const text = typeof stored.value === 'string' ? stored.value : undefined
    const expanded = expansion && text !== undefined ? expandJson(text, payloadName!, expansion) : undefined
    let event = expanded ?? stored
    if (hasEnvelope) {
      const name = row.schema!.name?.replace(/[^.]*$/, (last) => `${route}.${last}`) ?? route
      const version = versionName && column(versionName).value
      event = envelopeOf([{ name: 'payload', ...event }, ...placed('envelope')], name, version)
    }
    if (hasTombstones && (stored.value === null || text?.trim() === '')) event = { schema: null, value: null }
    const headers = [{ name: 'id', ...column(idName) }, ...placed('header')]
    const partition = placed('partition').at(-1)?.value ?? null
    if (partition !== null && !Number.isInteger(partition)) throw new RecordError('A partition must be an integer.')
    const timestamp =
      (timeName && millisOf(column(timeName))) ?? fieldOf(record.valueSchema, record.value, 'ts_ms')?.value
    return {
      ...record,
      topic: topicOf(route),
      ...(typeof partition === 'number' && { partition }),
      ...(typeof timestamp === 'number' && { timestamp }),
      keySchema: key.schema,
      key: key.value,
      valueSchema: event.schema && (expanded || hasEnvelope) ? schemas.of(event.schema) : event.schema,
      value: event.value,
      headers: [...(record.headers ?? []), ...headers.map(({ name, schema, value }) => headerOf(name, schema, value))]
    }
  }
}

function missing(name: string): never {
  throw new RecordError(
    `The table has no column ${name}. Name the outbox table's columns in the transform's keys, and give the transform a predicate if the connector reads other tables too.`
  )
}

function envelopeOf(members: readonly (TypedValue & { name: string })[], name: string, version: unknown): TypedValue {
  if (members.some(({ schema }) => schema === null))
    return { schema: null, value: new Map(members.map((member) => [member.name, member.value])) }
  const fields = members.map((member) => ({ name: member.name, schema: member.schema! }))
  const schema: Schema = { ...structOf(fields), name, ...(typeof version === 'number' && { version }) }
  return { schema, value: members.map(({ value }) => value) }
}

function millisOf({ schema, value }: TypedValue): number | undefined {
  if (value === null) return undefined
  const logical = logicalOf(schema!)
  const count = isTime(logical) && logical.kind === 'timestamp' ? logical.read(value) : undefined
  const millis = count === undefined || !isTime(logical) ? -1 : Number((BigInt(count) * logical.nanos) / 1_000_000n)
  if (millis >= 0 && Number.isSafeInteger(millis)) return millis
  throw new RecordError("The event's timestamp must come from a timestamp column, and be a time since 1970.")
}
