import type { TableDefinition } from '../../src/tables/table.ts'

export function table(topic: string, columns: Record<string, string>, isCompacted = false): [string, TableDefinition] {
  return [topic, { topic, isCompacted, columns: Object.entries(columns).map(([name, type]) => ({ name, type })) }]
}

const event = { k: 'BIGINT', g: 'VARCHAR', v: 'BIGINT', t: 'TIMESTAMP', tags: 'STRUCT(n BIGINT)[]' }

/** `a` and `b` are streams, and `c` and `d` are compacted. */
export const tables = new Map([table('a', event), table('b', event), table('c', event, true), table('d', event, true)])
