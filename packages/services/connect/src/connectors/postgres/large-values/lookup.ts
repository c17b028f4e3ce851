import { groupBy } from '@gregor/base'
import type { TaskContext } from '../../../kit/index.ts'
import { Catalog, type Database, quoted, quotedTable } from '../catalog.ts'
import { parseLsn } from '../pgoutput.ts'
import type { Gap } from './gaps.ts'

/** The table is locked, renamed, altered or not readable. Any other error concerns the connection or the server. */
const TABLE_ERRORS = /^(?:0A|22|3F|42|55)/

export interface CurrentRow {
  /** The transaction, or subtransaction, that wrote this version of the row. */
  readonly txId: number
  /** That transaction's first statement wrote it, so no earlier change of the transaction has had the row. */
  readonly isFirst: boolean
  /** One for each column of the gap. */
  readonly values: readonly (string | null)[]
}

export interface Lookup {
  /** A gap has no entry if its row no longer exists. */
  readonly rows: ReadonlyMap<Gap, CurrentRow>
  /** The reason for each table, by OID, that could not be read. */
  readonly failures: ReadonlyMap<number, string>
  /** The rows contain no commit after this position. */
  readonly lsn: number
}

/** Reads the values that the rows of the gaps have now, with one query for each table and set of columns. */
export async function lookUp(database: Database, gaps: readonly Gap[], pause: TaskContext['pause']): Promise<Lookup> {
  const [rows, failures] = [new Map<Gap, CurrentRow>(), new Map<number, string>()]
  // Until a commit is visible, the rows would have older values.
  if (!(await new Catalog(database).awaitVisibility(new Set(gaps.map(({ txId }) => txId)), pause)))
    for (const { change } of gaps) failures.set(change.oid, 'a commit is still waiting for a synchronous standby')
  for (const ofTable of groupBy(gaps, ({ relation }) => relation).values()) {
    for (const group of groupBy(ofTable, ({ columns }) => String(columns)).values()) {
      const { oid } = group[0]!.change
      try {
        if (!failures.has(oid)) await readRows(database, group, rows)
      } catch (error) {
        const { code = '', message } = error as Error & { code?: string }
        if (!TABLE_ERRORS.test(code)) throw error
        failures.set(oid, message)
      }
    }
  }
  const [[lsn]] = (await database.rows(
    'SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END'
  )) as [[string]]
  return { rows, failures, lsn: parseLsn(lsn) }
}

async function readRows(database: Database, gaps: readonly Gap[], found: Map<Gap, CurrentRow>): Promise<void> {
  const { relation, columns: positions } = gaps[0]!
  const byKey = groupBy(gaps, ({ key }) => JSON.stringify(key))
  const keys = Array.from(byKey.values(), ([gap]) => gap!.key)
  const identity = relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => quoted(name))
  const columns = positions.map((position) => relation.columns[position]!)
  const tuples = keys.map((key, row) => `(${key.map((_, at) => `$${row * key.length + at + 1}`).join(', ')})`)
  // The name may by now belong to another table, and a column may have another type. Then the table is read again.
  const conditions = [
    `(${identity.join(', ')}) IN (${tuples.join(', ')})`,
    `(tableoid = ${relation.oid} OR ${relation.oid} IN (SELECT relid::oid FROM pg_partition_ancestors(tableoid)))`,
    ...columns.map(({ name, typeOid }) => `pg_typeof(${quoted(name)})::oid = ${typeOid}`)
  ]
  const selected = [...identity, ...columns.map(({ name }) => quoted(name))]
  const rows = await database.rows(
    `SELECT xmin, cmin = '0' AND xmax = '0', ${selected.join(', ')} FROM ${quotedTable(relation)} WHERE ${conditions.join(' AND ')}`,
    keys.flat()
  )
  for (const [txId, isFirst, ...texts] of rows) {
    const row = { txId: Number(txId), isFirst: isFirst === 't', values: texts.slice(identity.length) }
    for (const gap of byKey.get(JSON.stringify(texts.slice(0, identity.length))) ?? []) found.set(gap, row)
  }
}
