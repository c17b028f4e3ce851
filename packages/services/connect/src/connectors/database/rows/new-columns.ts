import { RecordError, type Value } from '@gregor/data'
import { placeholderTest } from '@gregor/data/debezium'
import type { Settings } from '../config/settings.ts'
import { type Table, tableText } from '../database.ts'
import type { Change } from './changes.ts'
import { columnType } from './column-types.ts'
import { columnIndex } from './mapping.ts'
import type { RowField, Shape } from './shapes.ts'
import { foldName, nameProblem } from './table-names.ts'

/** Every table in Postgres has these columns, so a new column cannot use these names, even if they are quoted. */
const systemColumns = new Set(['tableoid', 'xmin', 'cmin', 'xmax', 'cmax', 'ctid'])

export interface NewColumn extends RowField {
  readonly type: string
}

/**
 * Returns the columns that must be added to a table for these changes, key columns first. A table that does not exist
 * yet has no columns. `missingOf` returns the positions of a shape's fields that have no column.
 */
export function newColumns(
  settings: Settings,
  table: Table,
  changes: readonly Pick<Change, 'shape' | 'values'>[],
  missingOf: (shape: Shape) => readonly number[]
): NewColumn[] {
  const { engine } = settings.url
  const columns = new Map<string, NewColumn & { readonly isGuess: boolean }>()
  let isPlaceholder: ((value: Value) => boolean) | undefined
  for (const { shape, values } of changes) {
    for (const index of missingOf(shape)) {
      const { schema, name: field } = shape.fields[index]!
      const name = foldName(field, settings)
      if (columns.get(name)?.isGuess === false) continue
      if (!settings.canEvolve && table.columns.length > 0) throw missingColumn(settings, table, field)
      const [value, isKey] = [values[index]!, index < shape.keyCount]
      if (isKey && value === null) throw new RecordError(`The primary key field ${field} is null.`)
      isPlaceholder ??= placeholderTest(settings.placeholder)
      // Without a schema, a null or a placeholder has no known type. If the sink may add columns, it adds this one when
      // a real value arrives.
      const isGuess = schema === null && !isKey && (value === null || isPlaceholder(value))
      if (isGuess && settings.canEvolve) continue
      const isReserved = engine === 'postgres' && systemColumns.has(name)
      const problem = isReserved ? 'is reserved for a system column in Postgres' : nameProblem(name, engine)
      if (problem !== undefined) throw new RecordError(`The field name ${JSON.stringify(field)} ${problem}.`)
      const known = [...columns.values()]
      const similar = columns.has(name) ? undefined : known[columnIndex(known, name)]
      // Field names that differ only in case share a column, unless one record has both fields and the database can
      // distinguish the names.
      if (similar && !(engine === 'postgres' && shape.fields.some((other) => other.name === similar.name))) continue
      columns.set(name, { name, schema, isGuess, type: columnType(engine, schema, isGuess ? '' : value, isKey) })
    }
  }
  return [...columns.values()]
}

function missingColumn({ flavor }: Settings, { name }: Table, field: string): RecordError {
  const setting = flavor === 'debezium' ? 'schema.evolution=basic' : 'auto.evolve=true'
  return new RecordError(
    `The table ${tableText(name)} has no column for the field ${field}. Add the column, set ${setting}, or filter the field out.`
  )
}
