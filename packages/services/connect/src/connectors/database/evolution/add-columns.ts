import { entryOf } from '@gregor/base'
import { RecordError } from '@gregor/data'
import { TableError } from '../../../kit/index.ts'
import type { Settings } from '../config/settings.ts'
import { type Database, type Table, type TableName, tableText } from '../database.ts'
import { keepingIdentity } from '../fill/identity.ts'
import { encoderOf } from '../rows/cells.ts'
import type { Change } from '../rows/changes.ts'
import { Mapping } from '../rows/mapping.ts'
import { type NewColumn, newColumns } from '../rows/new-columns.ts'
import type { Shape } from '../rows/shapes.ts'
import { hasRows } from '../table-memory.ts'
import { failedStatement } from './alterations.ts'
import type { Evolving } from './follow-columns.ts'

/**
 * Debezium uses these placeholder values in a schema when a column has a computed default, such as `gen_random_uuid()`
 * or `now()`.
 */
const COMPUTED_DEFAULT = /^(?:0{8}-[0-]{27}|1970-01-01[0:.TZ]*)$/

export function missingTableMessage(name: TableName, { flavor }: Settings): string {
  const setting = flavor === 'debezium' ? 'schema.evolution=basic' : 'auto.create=true'
  return `The table ${tableText(name)} does not exist, or the user has no permission on it. Create it, or set ${setting}.`
}

/** Adds the columns that the changes need. A table without columns is created. Returns the table as it is afterwards. */
export async function addColumns(evolving: Evolving, changes: readonly Change[]): Promise<Table> {
  const { database, settings, table: before, memory } = evolving
  const { name } = before
  const isNew = before.columns.length === 0
  const missing = new Map<Shape, readonly number[]>()
  const columns = newColumns(settings, before, changes, (shape) =>
    entryOf(missing, shape, () => new Mapping(settings, before, shape).missing)
  )
  if (columns.length === 0) {
    if (!isNew) return before
    throw new RecordError(`The table ${tableText(name)} cannot be created from a record whose fields are all null.`)
  }
  const table = database.quote(name.schema, name.table)
  const { keyCount, fields } = changes[0]!.shape
  const key = columns.slice(0, keyCount).map((column) => database.quote(column.name))
  // A default need not be the value of the old rows. A source that marks its reads sends their true values.
  const isRead = changes.some(({ read }) => read !== undefined) || memory.isRead(changes[0]!.feed.topic)
  const firstDefaulted = isRead ? Infinity : isNew ? fields.length : 0
  const definitions = columns.map(
    (column, at) =>
      `${database.quote(column.name)} ${column.type}${at < firstDefaulted ? '' : defaultOf(evolving, column)}`
  )
  const defaulted = columns.filter((column, at) => at >= firstDefaulted && defaultOf(evolving, column) !== '')
  const sql = isNew
    ? `CREATE TABLE ${table} (${definitions.join(', ')}${keyCount === 0 ? '' : `, PRIMARY KEY (${key.join(', ')})`})${database.tableOptions}`
    : `ALTER TABLE ${table} ${definitions.map((text) => `ADD COLUMN ${text}`).join(', ')}`
  const failure = await (
    isNew ? database.query(sql) : keepingIdentity(database, name, memory, () => database.query(sql))
  ).then(
    () => undefined,
    (error: unknown) => error
  )
  const after = await database.describe(name)
  if (failure === undefined) {
    if (after === undefined) throw new TableError(missingTableMessage(name, settings))
    if (!isNew && defaulted.length > 0 && !(await isEmpty(database, after))) {
      const text = `The rows that ${tableText(name)} already had got the schema's default in ${defaulted.map((one) => one.name).join(', ')}, and the source may have other values.`
      await memory.add([{ kind: 'doubt', topic: changes[0]!.feed.topic, text }])
    }
    return after
  }
  // Another task may have changed the table at the same time.
  if (after !== undefined && after.columns.length > before.columns.length)
    return addColumns({ ...evolving, table: after }, changes)
  throw failedStatement(
    `The table ${tableText(name)} must be ${isNew ? 'created' : 'altered because the records have new fields'}`,
    sql,
    failure
  )
}

const isEmpty = async (database: Database, table: Table): Promise<boolean> =>
  (await database.isAllowed(table, 'SELECT')) && !(await hasRows(database, table.name))

/** Returns the DEFAULT clause for an added column. Existing rows need it, because the source sends no events for them. */
function defaultOf({ database }: Evolving, { schema, type }: NewColumn): string {
  if (schema?.default === undefined || schema.default === null) return ''
  const column = database.columnOfType(type)
  const cell = encoderOf({ engine: database.engine, schema, column, isEnvelope: true })(schema.default)
  if (COMPUTED_DEFAULT.test(cell)) return ''
  return ` DEFAULT (${database.literal(cell, column)})`
}
