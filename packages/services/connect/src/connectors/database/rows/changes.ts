import { entryOf, LruMap } from '@gregor/base'
import { fieldOf, RecordError, type Schema, type Value } from '@gregor/data'
import { isStaleKey, type ReadHeaders, readOfHeaders, type SinkRecord } from '../../../kit/index.ts'
import { literalColumns, unavailableColumns } from '../../../values/large-value-headers.ts'
import type { Settings } from '../config/settings.ts'
import type { TableName } from '../database.ts'
import type { Feed } from '../facts.ts'
import { FeedReader } from './feed-reader.ts'
import { FieldLists, type Fields, noFields, type Shape, shapeOf } from './shapes.ts'
import { sourceFieldsOf, tableNameOf } from './table-names.ts'

/** What a record does to a table. `create` is a write that a change event has marked as a new row. */
export interface Change {
  readonly action: 'create' | 'write' | 'delete' | 'truncate'
  readonly table: TableName
  readonly shape: Shape
  /** One for each field of the shape. */
  readonly values: readonly Value[]
  /** Equal feeds of a table are usually the same object. */
  readonly feed: Feed
  readonly read: ReadHeaders | undefined
  readonly offset: number
  /** The fields whose large values the source could not read. A later record has them. */
  readonly unavailable?: readonly unknown[] | undefined
  /** The names of the fields whose values only look like placeholders. */
  readonly literal?: readonly unknown[] | undefined
}

export const isWrite = ({ action }: Change): boolean => action === 'create' || action === 'write'

/** Returns whether the change makes all earlier rows obsolete, in a table whose rows cannot be told apart by a key. */
export const startsOver = ({ action, shape, read }: Change): boolean =>
  read?.isFirst === true && (action === 'truncate' || shape.isKeyless)

interface Route {
  readonly table: TableName
  /** Cached shapes, indexed by the key's fields and then by the value's fields. */
  readonly shapes: Record<'envelope' | 'flat', WeakMap<Fields, WeakMap<Fields, Shape>>>
  readonly feeds: FeedReader
}

const actions = new Map<Value | undefined, Change['action']>([
  ['c', 'create'],
  ['r', 'write'],
  ['u', 'write'],
  ['d', 'delete'],
  ['t', 'truncate']
])
const emptyShape: Shape = {
  fields: noFields,
  keyCount: 0,
  positions: [],
  omitted: [],
  topic: '',
  isEnvelope: true,
  isKeyless: false,
  isRow: false
}
const CACHED_ROUTES = 10_000
const noKey: Fields = []
const NO_OLD_ROW =
  'The change event has neither a key nor the old row. Give the source table a primary key, or set REPLICA IDENTITY FULL on it.'

const valuesOf = (value: Value): readonly Value[] => (value instanceof Map ? [...value.values()] : (value as Value[]))

/** Interprets records: Debezium's change events, tombstones, and structs or JSON objects that are rows. */
export class ChangeReader {
  readonly #settings: Settings
  readonly #sourceFields: readonly string[]
  readonly #coordinates: Fields
  readonly #keys = new FieldLists()
  readonly #rows = new FieldLists()
  readonly #routes = new LruMap<Route>(CACHED_ROUTES)

  constructor(settings: Settings) {
    this.#settings = settings
    this.#sourceFields = sourceFieldsOf(settings.nameFormat)
    this.#coordinates = (['topic', 'partition', 'offset'] as const).map((part, index) => ({
      name: settings.keyFields[index] ?? `__connect_${part}`,
      schema: { type: (['string', 'int32', 'int64'] as const)[index]!, optional: false }
    }))
  }

  /**
   * Returns `skipped` for a delete or truncate that the config disables, and `redundant` for a record with no effect. An update in a table without a key is a delete and an insert.
   */
  read(record: SinkRecord): Change | Change[] | 'skipped' | 'redundant' {
    const { valueSchema, value } = record
    // The sink removes such rows itself. Only the database knows which keys are equal, and in which order rows can go.
    if (isStaleKey(record.headers)) return 'redundant'
    if (value === null) {
      // A tombstone has no source fields. The preceding delete event has already deleted the row.
      if (this.#sourceFields.length > 0 || this.#isKeyless(record)) return 'redundant'
      return this.#isApplied('delete') ? this.#change(record, 'delete', null, null, false) : 'skipped'
    }
    const op = fieldOf(valueSchema, value, 'op')
    const after = op && fieldOf(valueSchema, value, 'after')
    if (after === undefined || fieldOf(valueSchema, value, 'source') === undefined) {
      return this.#change(record, 'write', valueSchema, value, false)
    }
    for (const name of this.#settings.insertedFields)
      if (fieldOf(valueSchema, value, name) !== undefined)
        throw new RecordError(
          `The field ${name} was inserted beside the change event's row, so no column would get it. Apply ExtractNewRecordState before InsertField.`
        )
    const action = actions.get(op!.value)
    if (action === undefined) throw new RecordError('The op field of the change event is not c, r, u, d or t.')
    if (action === 'truncate') return this.#truncate(record)
    if (op!.value !== 'c' && op!.value !== 'r' && this.#isKeyless(record)) {
      const before = fieldOf(valueSchema, value, 'before')
      if (before === undefined || before.value === null) throw new RecordError(NO_OLD_ROW)
      const removed = this.#change(record, 'delete', before.schema, before.value, true)
      return action === 'delete'
        ? removed
        : [
            removed,
            {
              ...this.#change(record, action, after.schema, after.value, true),
              read: removed.read && { ...removed.read, isFirst: false }
            }
          ]
    }
    if (action !== 'delete') return this.#change(record, action, after.schema, after.value, true)
    return this.#isApplied(action) ? this.#change(record, action, null, null, true) : 'skipped'
  }

  #isKeyless({ key }: SinkRecord): boolean {
    return key === null && this.#settings.onDelete === 'apply'
  }

  /** A source that marks its reads also sends a truncate for an empty table, so that one is never a bad record. */
  #truncate(record: SinkRecord): Change | 'skipped' {
    const { onTruncate, removesRows } = this.#settings
    const read = readOfHeaders(record.headers)
    if (!(read === undefined ? this.#isApplied('truncate') : removesRows || onTruncate === 'apply')) return 'skipped'
    const route = this.#routeOf(record)
    const feed = route.feeds.feedOf(record, read, true)
    return {
      action: 'truncate',
      table: route.table,
      shape: emptyShape,
      values: [],
      feed,
      read,
      offset: record.origin.offset
    }
  }

  #isApplied(action: 'delete' | 'truncate'): boolean {
    const { onDelete, onTruncate, flavor } = this.#settings
    const setting = action === 'delete' ? onDelete : onTruncate
    if (setting !== 'reject') return setting === 'apply'
    const advice =
      flavor === 'confluent' && action === 'truncate'
        ? 'Only the connector class database-sink can apply it.'
        : `Set ${action}.enabled=true to apply such records${flavor === 'confluent' ? '' : ', or false to skip them'}.`
    throw new RecordError(`The record ${action}s ${action === 'delete' ? 'a row' : 'its table'}. ${advice}`)
  }

  #change(
    record: SinkRecord,
    action: Change['action'],
    schema: Schema | null,
    row: Value,
    isEnvelope: boolean
  ): Change {
    const isKeyless = isEnvelope && this.#isKeyless(record)
    const fields = action === 'delete' && !isKeyless ? noFields : row === null ? undefined : this.#rows.of(schema, row)
    if (fields === undefined) {
      throw new RecordError("The record's value is not a struct or a JSON object. Check value.converter.")
    }
    const [keyFields, keyValues] = isKeyless ? [noKey, []] : this.#keyOf(record)
    const route = this.#routeOf(record)
    const { table, shapes } = route
    const { topic, offset } = record.origin
    const byValue = entryOf(shapes[isEnvelope ? 'envelope' : 'flat'], keyFields, () => new WeakMap<Fields, Shape>())
    const shape = entryOf(byValue, fields, () =>
      shapeOf(this.#settings, record.topic, [keyFields, fields], { topic, isEnvelope, isKeyless })
    )
    const rowValues = row === null ? [] : valuesOf(row)
    const keyCount = keyValues.length
    const values = shape.positions.map((at) => (at < keyCount ? keyValues[at] : rowValues[at - keyCount]) ?? null)
    const read = route.feeds.readOf(record)
    return {
      action,
      table,
      shape,
      values,
      feed: route.feeds.feedOf(record, read, isEnvelope),
      read,
      offset,
      unavailable: unavailableColumns(record),
      literal: literalColumns(record)
    }
  }

  #keyOf({ keySchema, key, origin }: SinkRecord): [Fields, readonly Value[]] {
    const { keyMode, keyFields } = this.#settings
    if (keyMode === 'kafka') return [this.#coordinates, [origin.topic, origin.partition, origin.offset]]
    if (keyMode !== 'record_key') return [noFields, []]
    if (key === null) throw new RecordError('The record has no key, but the primary key mode is record_key.')
    const fields = this.#keys.of(keySchema, key)
    if (fields !== undefined) return [fields, valuesOf(key)]
    if (keyFields.length !== 1) {
      throw new RecordError("The record's key is a single value. Name its column in pk.fields or primary.key.fields.")
    }
    return [this.#keys.single(keyFields[0]!, keySchema), [key]]
  }

  #routeOf(record: SinkRecord): Route {
    const source = this.#sourceFields.length === 0 ? undefined : this.#sourceOf(record)
    const { topic, origin } = record
    const id =
      source === undefined && topic === origin.topic
        ? topic
        : JSON.stringify([topic, origin.topic, ...(source?.values() ?? [])])
    return entryOf(this.#routes, id, () => ({
      table: tableNameOf(this.#settings, record.topic, source),
      shapes: { envelope: new WeakMap(), flat: new WeakMap() },
      feeds: new FeedReader()
    }))
  }

  #sourceOf({ valueSchema, value }: SinkRecord): Map<string, string> {
    const source = fieldOf(valueSchema, value, 'source')
    const entries = this.#sourceFields.map((name) => {
      const text = source && fieldOf(source.schema, source.value, name)?.value
      if (typeof text !== 'string')
        throw new RecordError(`The record has no source.${name} field, which is needed to build the table name.`)
      return [name, text] as const
    })
    return new Map(entries)
  }
}
