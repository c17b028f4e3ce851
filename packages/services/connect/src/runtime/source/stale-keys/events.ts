import { fieldOf, isList, isMap, RecordError, type Schema, type TypedValue, type Value } from '@gregor/data'
import type { ConnectRecord, DeleteForm } from '../../../kit/index.ts'
import type { Transform } from '../../../transforms/definition.ts'

/** How a table's deletes arrive in a topic, after the transforms. */
export interface Deletes {
  readonly topic: string
  /** Identifies the table in its change events. */
  readonly origin: string
  readonly hasTombstones: boolean
}

const field = ({ schema, value }: TypedValue, name: string): TypedValue | undefined => fieldOf(schema, value, name)

/** Returns undefined unless the value is a change event. */
export function originOf(event: TypedValue): string | undefined {
  const source = field(event, 'op') && field(event, 'source')
  if (source === undefined) return undefined
  return JSON.stringify(['name', 'schema', 'table', 'db'].map((part) => field(source, part)?.value ?? null))
}

/** Returns true if two origins differ at most in the database, which may have been restored under another name. */
export const isSameTable = (a: string, b: string): boolean =>
  String((JSON.parse(a) as unknown[]).slice(0, 3)) === String((JSON.parse(b) as unknown[]).slice(0, 3))

export const isDelete = (event: TypedValue): boolean => field(event, 'op')?.value === 'd'

function withFields({ schema, value }: TypedValue, fields: ReadonlyMap<string, Value>): Value {
  const next = (name: Value, old: Value): Value => (fields.has(name as string) ? fields.get(name as string)! : old)
  if (isMap(value)) return new Map(Array.from(value, ([name, old]) => [name, next(name, old)]))
  return schema?.type === 'struct' && isList(value) ? value.map((old, at) => next(schema.fields[at]!.name, old)) : value
}

/** Returns a delete event in the form of `model`. Its old row has only the key, or is null if its schema needs more. */
export function deleteEvent(model: TypedValue, key: TypedValue, nowMs: number): Value {
  const source = field(model, 'source')!
  const fields = {
    before: rowOfKey(field(model, 'before')?.schema ?? null, key),
    after: null,
    source: withFields(source, new Map([['snapshot', 'false']])),
    op: 'd',
    ts_ms: nowMs,
    ts_us: nowMs * 1000,
    ts_ns: BigInt(nowMs) * 1_000_000n
  }
  return withFields(model, new Map(Object.entries(fields)))
}

function rowOfKey(row: Schema | null, key: TypedValue): Value {
  if (row?.type !== 'struct') return row === null && key.schema === null && isMap(key.value) ? key.value : null
  const values = row.fields.map(({ name, schema }) => {
    const part = field(key, name)
    const isSame = part?.schema?.type === schema.type && part.schema.name === schema.name
    return isSame ? part.value : schema.optional && schema.default === undefined ? null : undefined
  })
  return values.includes(undefined) || values.every((value) => value === null) ? null : (values as Value[])
}

/**
 * Passes a delete of the record's table through the transforms. Returns undefined if the config drops deletes, or turns
 * the rows into something else.
 */
export function deletesOf(record: ConnectRecord, form: DeleteForm, transform: Transform): Deletes | undefined {
  if (form === 'none') return undefined
  const event = { schema: record.valueSchema, value: record.value }
  const row = field(event, 'after')
  const empty = row?.schema?.type === 'struct' ? row.schema.fields.map(() => null) : null
  const before = row?.value ?? field(event, 'before')?.value ?? empty
  const deleted = withFields(event, new Map(Object.entries({ before, after: null, op: 'd' })))
  const probes = [{ ...record, value: deleted }]
  if (form === 'tombstones') probes.push({ ...record, valueSchema: null, value: null })
  const results = probes.flatMap((probe) => {
    try {
      const result = transform(probe)
      return result?.read === undefined ? [] : [result]
    } catch (error) {
      if (error instanceof RecordError) return []
      throw error
    }
  })
  if (results[0] === undefined) return undefined
  const hasTombstones = results.some(({ value }) => value === null)
  return { topic: results[0].topic, origin: originOf(event) ?? '[]', hasTombstones }
}
