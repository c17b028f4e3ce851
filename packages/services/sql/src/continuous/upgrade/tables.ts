/** Release 0.3.0 stored the columns of an input, but not where they came from. */
import type { ChildContext } from '@gregor/runtime/child'
import { parseType, scalarsOf, type SqlType } from '../../engine/types.ts'
import { SqlError } from '../../sql-error.ts'
import { ask } from '../../tables/calls.ts'
import { columnsOf, type ValueColumns } from '../../tables/columns.ts'
import { knownSchemasOf } from '../../tables/known-schemas.ts'
import { rangesOf } from '../../tables/sample.ts'
import { sampledColumns } from '../../tables/sampled-columns.ts'
import { type FieldMapping, mappingOf, type TableDefinition } from '../../tables/table.ts'
import type { SavedPartition } from '../run/checkpoint.ts'
import { withInference } from './inference.ts'
import { printsDifferently, typesIn } from './schemas.ts'

export interface UpgradedTable {
  readonly table: TableDefinition
  /** Whether 0.3.0 may have printed other JSON text for the same key, or the same value. */
  readonly hasNewKeyText?: boolean
  readonly hasNewValueText?: boolean
}

interface Reader {
  readonly select: string
  readonly positions: readonly SavedPartition[]
}

export async function upgradedTable(
  context: ChildContext,
  table: TableDefinition,
  reader: Reader
): Promise<UpgradedTable> {
  try {
    const { key, versions, declared } = await ask(context, 'sql.schemas', { topic: table.topic })
    if (declared !== undefined) return { table }
    const hasNewKeyText = table.hasKeySchema === true && key !== null && (await printsDifferently(key))
    const ids = versions.filter((tag) => typeof tag === 'number')
    const upgraded = (await bySubject(context, table, reader, ids)) ?? (await byRecords(context, table, reader))
    if (upgraded.table.knownSchemas === undefined) return { ...upgraded, hasNewKeyText }
    // Each id is followed by the GUID of the same schema.
    const { knownSchemas: known } = upgraded.table
    const tags = [...known.tags, ...versions.filter((_, at) => at % 2 === 1 && known.tags.includes(versions[at - 1]!))]
    return { ...upgraded, table: { ...upgraded.table, knownSchemas: { ...known, tags } }, hasNewKeyText }
  } catch (error) {
    // Whatever reads the topic next reports this.
    if (error instanceof SqlError && (error.kind === 'not-found' || error.kind === 'forbidden')) return { table }
    throw error
  }
}

const endsOf = ({ positions }: Reader, topic: string): number[] => {
  const ends: (number | undefined)[] = []
  for (const at of positions) if (at.topic === topic) ends[at.partition] = Math.max(ends[at.partition] ?? 0, at.offset)
  return Array.from(ends, (end) => end ?? 0)
}

/**
 * The columns come from the first version of the subject that has them all. The newest version may have renamed or lost
 * one, and a restart of the query must not take that for normal.
 */
async function bySubject(
  context: ChildContext,
  table: TableDefinition,
  reader: Reader,
  ids: readonly number[]
): Promise<UpgradedTable | undefined> {
  const { topic } = table
  const matches = []
  for (const id of ids) {
    const source = await ask(context, 'sql.schema', { tag: { id }, subject: `${topic}-value` })
    if (!source.ok) continue
    const types = await typesIn(source.value)
    const schemas = source.value.type === 'JSON' ? undefined : 'registry'
    const today = types.map((type) => columnsOf([type], schemas)).find((columns) => hasAll(columns, table))
    if (today) matches.push({ id, today, source: source.value, names: types.flatMap(({ name }) => name ?? []) })
  }
  const [first] = matches
  if (first === undefined) return undefined
  const knownSchemas = {
    select: reader.select,
    ends: endsOf(reader, topic),
    tags: ids.slice(0, ids.indexOf(matches.at(-1)!.id) + 1),
    names: [...new Set(matches.flatMap(({ names }) => names))],
    lacking: []
  }
  const changes = await Promise.all(matches.map(({ source }) => printsDifferently(source)))
  return { table: { ...resolvedAs(table, first.today), knownSchemas }, hasNewValueText: changes.includes(true) }
}

/** Only records that the query has read are sampled, for the same reason. */
async function byRecords(context: ChildContext, stored: TableDefinition, reader: Reader): Promise<UpgradedTable> {
  const { topic, columns } = stored
  const facts = await ask(context, 'sql.topic', { topic })
  const ends = endsOf(reader, topic)
  const ranges = (await rangesOf(context, topic, facts.partitions)).map((range) => {
    const end = Math.min(range.end, ends[range.partition] ?? range.end)
    return { ...range, start: Math.min(range.start, end), end }
  })
  const today = await sampledColumns(context, topic, ranges)
  const isConnect = columns.map(({ name }) => name).join() === 'schema,payload' && columns[0]!.type === 'JSON'
  if (!isConnect && (today.schemas !== 'registry' || hasPrintedText(stored, today)))
    return { table: withInference(stored), hasNewValueText: today.schemas === 'registry' }
  const table = resolvedAs(stored, { ...today, schemas: isConnect ? 'connect' : 'registry' })
  const knownSchemas = await knownSchemasOf(context, { table, facts, ranges }, reader.select)
  return { table: { ...table, ...(knownSchemas && { knownSchemas }) }, hasNewValueText: true }
}

interface Place {
  readonly path: readonly string[]
  readonly stored: SqlType
  readonly today: SqlType | undefined
}

/** Pairs each stored column and member with the one that today's description has under its name. */
function placesOf(table: TableDefinition, other: ValueColumns): Place[] {
  function within({ path, stored, today }: Place): Place[] {
    if (stored.kind === 'list' && today?.kind === 'list')
      return within({ path, stored: stored.element, today: today.element })
    if (stored.kind === 'map' && today?.kind === 'map')
      return within({ path, stored: stored.value, today: today.value })
    if (stored.kind !== 'struct' || today?.kind !== 'struct') return [{ path, stored, today }]
    return stored.members.flatMap(({ name, type }) =>
      within({ path: [...path, name], stored: type, today: today.members.find((one) => one.name === name)?.type })
    )
  }
  const rowOf = ({ columns }: ValueColumns): SqlType => ({
    kind: 'struct',
    members: columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  })
  return within({ path: [], stored: rowOf(table), today: rowOf(other) })
}

const hasAll = (today: ValueColumns, table: TableDefinition): boolean =>
  today.wholeValue === table.wholeValue && placesOf(table, today).every((place) => place.today !== undefined)

/** A column that was inferred from printed records can hold text, such as Base64, that only the JSON form has. */
const hasPrintedText = (table: TableDefinition, today: ValueColumns): boolean =>
  placesOf(table, today).some(
    ({ stored, today: now }) =>
      scalarsOf(stored).join() === 'VARCHAR' && now !== undefined && !/^(?:VARCHAR|DATE|TIME)/.test(scalarsOf(now)[0]!)
  )

/** Adds the field numbers and units of today's description. Names, types and defaults stay. */
function resolvedAs(table: TableDefinition, today: ValueColumns): TableDefinition {
  const fields = new Map((table.fields ?? []).map((field) => [JSON.stringify(field.path), field]))
  const add = (path: readonly string[], more: Partial<FieldMapping>): void => {
    const { names = [path.at(-1)!] } = mappingOf(today, path) ?? {}
    fields.set(JSON.stringify(path), { path, names, ...more, ...fields.get(JSON.stringify(path)) })
  }
  const places = placesOf(table, today)
  for (const { path, number, encoding } of today.fields ?? [])
    if (places.some((place) => path.every((name, at) => place.path[at] === name)))
      add(path, { number, ...(encoding && { encoding }) })
  for (const { path, stored, today: now } of places)
    if (stored.kind === 'scalar' && now?.kind === 'scalar' && now.name === `${stored.name}_NS`)
      add(path, { guess: 'drops-nanos' })
  const { schemas, message } = today
  return { ...table, fields: [...fields.values()], ...(schemas && { schemas }), ...(message && { message }) }
}
