import { parseType, typeText } from '../../engine/types.ts'
import type { ValueColumns } from '../columns.ts'
import type { TableDefinition } from '../table.ts'
import type { Declaration } from './declaration.ts'

/**
 * Returns the table that a declaration describes. `registered` are the columns of the topic's newest schema, which knows
 * the earlier names, the numbers and the defaults of the fields.
 */
export function declaredTable(
  { columns, envelope, ...options }: Declaration,
  { fields, message }: Partial<ValueColumns> = {}
): Omit<TableDefinition, 'topic' | 'isCompacted'> {
  const row = typeText({ kind: 'struct', members: columns.map(({ name, type }) => ({ name, type: parseType(type) })) })
  const event = { before: row, after: row, source: 'JSON', op: 'VARCHAR', ts_ms: 'BIGINT' }
  return {
    columns: envelope ? Object.entries(event).map(([name, type]) => ({ name, type })) : columns,
    schemas: 'registry',
    isDeclared: true,
    ...(envelope && { isChangeLog: true }),
    ...(fields && { fields }),
    ...(message && { message }),
    ...options
  }
}
