import { type Column, type Database, tableText } from '../connectors/database/database.ts'
import { columnIndex } from '../connectors/database/rows/mapping.ts'
import { foldName } from '../connectors/database/rows/table-names.ts'
import { Catalog, quoted, quotedTable } from '../connectors/postgres/catalog.ts'
import type { PublishedTable } from '../connectors/postgres/plan.ts'
import type { Comparison, Row } from './compare.ts'
import type { OpenSink, SourceDatabase } from './ports.ts'
import type { Route } from './route.ts'
import { tableSide, unionOf } from './table-side.ts'
import { textsOf } from './value-texts.ts'

interface Sides extends Pick<Comparison, 'source' | 'target' | 'columns'> {
  /** The connectors leave these out, or mask them. */
  readonly skippedColumns: string[]
  /** These are copied, but their types in the two tables have no common text. */
  readonly unlikeColumns: string[]
}

/** Postgres prints bytes with a prefix, which `literal` adds again. */
const cellOf = (text: string | null, { kind }: Column) => (kind === 'bytes' && text ? text.replace(/^\\x/, '') : text)

/** Pairs the columns of a table with those of its copy. Throws if their rows cannot be matched. */
export async function comparisonOf(
  source: SourceDatabase,
  table: PublishedTable,
  { target, fields, hasOwnKey }: Route,
  { settings, database }: OpenSink
): Promise<Sides> {
  if (settings.insertMode === 'insert')
    throw new Error('With insert.mode=insert, the sink adds a row for each change, so its table is not a copy.')
  const own = (await source.describe({ schema: table.schema, table: table.name }))?.columns
  if (own === undefined) throw new Error('The table was dropped or renamed during the comparison.')
  const copy = await database.describe(target)
  const { engine } = settings.url
  const hasKey = fields.some(({ isKey }) => isKey)
  const pairs = fields.flatMap(({ column: name, field, isKey }) => {
    const column = own.find((one) => one.name === name)
    const copied: Column | undefined = copy?.columns[columnIndex(copy.columns, foldName(field, settings))]
    // A column that the copy lacks counts as NULL, because the sink adds it only when a record brings it.
    const texts = column && textsOf(column, copied ?? column, copied ? engine : 'postgres')
    if (!texts) return []
    const text = {
      source: texts.source(quoted(name)),
      target: copied ? texts.target(database.quote(copied.name)) : 'NULL'
    }
    return [
      {
        name,
        text,
        column: { source: column, target: copied },
        isSame: texts.isSame,
        isKey: hasKey ? isKey : texts.isSame === undefined
      }
    ]
  })
  const isCompared = (name: string): boolean => pairs.some((pair) => pair.name === name)
  if (!hasOwnKey || pairs.length === 0 || fields.some(({ column, isKey }) => isKey && !isCompared(column)))
    throw new Error(
      `Its rows cannot be matched with those of ${tableText(target)}, because the key is changed on the way.`
    )
  const columnsOf = (side: 'source' | 'target') =>
    pairs.map(({ text, isKey, isSame }) => ({
      text: text[side],
      isKey,
      needsText: isSame !== undefined || (hasKey && isKey)
    }))
  const matchingIn = (side: 'source' | 'target', sql: Pick<Database, 'literal' | 'quote'>) => {
    const key = pairs.flatMap(({ column, isKey }, at) => (isKey && column[side] ? [{ ...column[side], at }] : []))
    const tupleOf = ({ values }: Row): string =>
      key.map((one) => sql.literal(cellOf(values[one.at]!, one), one)).join(', ')
    const names = key.map(({ name }) => sql.quote(name)).join(', ')
    return hasKey && key.length > 0
      ? (rows: readonly Row[]) => `(${names}) IN ((${rows.map(tupleOf).join('), (')}))`
      : undefined
  }
  const left = own.map(({ name }) => name).filter((name) => !isCompared(name))
  const isSent = (name: string): boolean => fields.some(({ column }) => column === name)
  return {
    columns: pairs,
    skippedColumns: left.filter((name) => !isSent(name)),
    unlikeColumns: left.filter(isSent),
    source: tableSide({
      engine: 'postgres',
      from: `${table.isPartitioned ? '' : 'ONLY '}${quotedTable(table)} WHERE (${await new Catalog(source).rowFilterOf(table)})`,
      version: 'xmin::text',
      columns: columnsOf('source'),
      matching: matchingIn('source', source),
      rows: (sql) => source.rows(sql)
    }),
    target:
      copy === undefined
        ? unionOf([])
        : tableSide({
            engine,
            from: `${database.quote(target.schema, target.table)} WHERE true`,
            version: "''",
            columns: columnsOf('target'),
            matching: matchingIn('target', database),
            rows: async (sql) => (await database.query(sql)).rows
          })
  }
}
