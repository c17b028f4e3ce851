import { parseType, type SqlType, typeText } from '../../engine/types.ts'
import type { Profile } from '../../tables/inferred/inference.ts'
import { inferredColumns } from '../../tables/inferred/inferred-columns.ts'
import { numberProfileOf } from '../../tables/inferred/numbers.ts'
import { mappingOf, type TableDefinition } from '../../tables/table.ts'

/**
 * Lets the columns that 0.3.0 inferred widen, by describing values that would have given them. A table that no such
 * values would give stays as it is.
 */
export function withInference(table: TableDefinition): TableDefinition {
  if (table.wholeValue === 'text') return table

  function profileOf(type: SqlType, path: readonly string[]): Profile {
    if (type.kind === 'list') return { kind: 'array', counts: { array: 1 }, items: profileOf(type.element, path) }
    if (type.kind === 'map') return { kind: 'object', counts: { object: 1 }, values: profileOf(type.value, path) }
    if (type.kind === 'scalar') return scalarProfile(type.name)
    const fields = type.members.map(({ name, type }) => {
      const own = [...path, name]
      return [`.${mappingOf(table, own)?.names[0] ?? name}`, profileOf(type, own)] as const
    })
    return { kind: 'object', counts: { object: 1 }, fields: Object.fromEntries(fields) }
  }

  const members = table.columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  const [only] = members
  const profile = table.wholeValue ? profileOf(only!.type, [only!.name]) : profileOf({ kind: 'struct', members }, [])
  const inferred = inferredColumns({ profile })
  const textOf = ({ columns, wholeValue }: Pick<TableDefinition, 'columns' | 'wholeValue'>): string =>
    JSON.stringify([wholeValue, columns.map(({ name, type }) => [name, typeText(parseType(type))])])
  return textOf(inferred) === textOf(table) ? { ...table, ...inferred } : table
}

/** Only a DOUBLE holds the third number, so such a column never becomes a DECIMAL. */
const numbers: Readonly<Record<string, string>> = { BIGINT: '1', HUGEINT: `1${'0'.repeat(19)}`, DOUBLE: '1e-300' }

function scalarProfile(type: string): Profile {
  const number = numbers[type]
  if (number) return { kind: 'number', counts: { number: 1 }, numbers: numberProfileOf(number, 1)! }
  if (type === 'BOOLEAN') return { kind: 'boolean', counts: { boolean: 1 } }
  if (type === 'VARCHAR') return { kind: 'string', counts: { string: 1 } }
  if (type === 'TIMESTAMP') return { kind: 'time', counts: { string: 1, time: 1 } }
  return { kind: 'mixed', counts: {} }
}
