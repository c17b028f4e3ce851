import { createHash } from 'node:crypto'
import { asError } from '@gregor/base'
import type { Database } from '../../engine/database.ts'
import { quoteName, quoteText } from '../../engine/quote.ts'
import { recordKeyOf } from '../../engine/record-key.ts'
import { jsonObjectOf } from '../../engine/row-json.ts'
import { failedRowsTable } from '../plan/failures.ts'
import type { Failures, FailureSite } from '../plan/plan.ts'
import type { PackedRows } from './packed-rows.ts'
import { userText, withoutValues } from './step-error.ts'

/** A row of the result that cannot be computed or written. */
export interface FailedRow {
  readonly key: Uint8Array | null
  /** A JSON object with what is known of the row. */
  readonly value: Uint8Array
  readonly cause: 'expression' | 'too-large'
  readonly message: string
}

/** TRY does not say why an expression fails. Finding out takes one query for each row, so a step has a limit. */
const EXPLAINED_ROWS_MAX = 1000
const { name: TABLE, changedKeys: CHANGED } = failedRowsTable

const hashOf = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('base64url').slice(0, 16)

/** The name does not depend on the ids, which change if the query gets other columns. */
const nameOf = ({ expressions, columns }: FailureSite, { readable }: Failures): string =>
  hashOf(readable([...expressions, ...columns.map(({ name }) => name)].join('\n')))

/** Removes the conditions that `onlyIf` has put around an expression. */
function bare(sql: string): string {
  const inner = /^CASE WHEN .*? THEN hash\((.*)\) END$/s.exec(sql)?.[1]
  return inner === undefined ? sql : bare(inner)
}

async function explain(
  database: Database,
  { table, expressions }: FailureSite,
  failure: number,
  rowId: bigint
): Promise<string> {
  try {
    await database.run(`SELECT hash(${expressions[failure]}) FROM (FROM ${table} WHERE rowid = ${rowId} OFFSET 0)`)
    return 'An expression fails'
  } catch (error) {
    return userText(asError(error).message)
  }
}

/** Returns the rows that the last step of a stream has set aside. */
export async function rowsSetAside(database: Database, { sites, readable }: Failures): Promise<FailedRow[]> {
  const failed: FailedRow[] = []
  for (const site of sites) {
    const key = recordKeyOf(site.key.map((id) => site.columns.find(({ name }) => name === id)!))
    const named = site.columns.filter(({ name }) => readable(name) !== name)
    const labels = named.map(({ name }, index) =>
      named.findIndex((other) => readable(other.name).toLowerCase() === readable(name).toLowerCase()) < index
        ? `${readable(name)}_${index}`
        : readable(name)
    )
    const value = jsonObjectOf(named.map((column, index) => ({ ...column, name: labels[index]! })))
    const items = named.map(({ name }, index) => `${name} AS ${quoteName(labels[index]!)}`)
    const rows = await database.rows<[bigint, number, string, string]>(
      `SELECT __row, __failure, __key, ${value}
       FROM (SELECT ${[...items, 'rowid AS __row', '__failure', `${key} AS __key`].join(', ')} FROM ${site.table})`
    )
    for (const [rowId, failure, keyText, json] of rows) {
      const message =
        failed.length < EXPLAINED_ROWS_MAX
          ? await explain(database, site, failure, rowId)
          : `${readable(bare(site.expressions[failure]!))} fails`
      failed.push({ key: Buffer.from(keyText), value: Buffer.from(json), cause: 'expression', message })
    }
  }
  return failed
}

/** Keeps count of the rows that are missing from a view because they cannot be computed or written. */
export class MissingRows {
  count = 0
  /** Says why the latest of them is missing. */
  error: string | null = null
  readonly #database: Database
  readonly #failures: Failures
  /** The ids of the rows that were computed, but could not be written. */
  #unwritten = new Set<string>()
  /** The start of those ids. */
  readonly #ofRecords: string

  constructor(database: Database, failures: Failures) {
    this.#database = database
    this.#failures = failures
    this.#ofRecords = hashOf(failures.definition)
  }

  /** Call this after the state is restored. It forgets the failures of expressions that the view no longer has. */
  async load(): Promise<void> {
    const names = [this.#ofRecords, ...this.#failures.sites.map((site) => nameOf(site, this.#failures))]
      .map(quoteText)
      .join(', ')
    await this.#apply([`SELECT id, -n, error FROM ${TABLE} WHERE split_part(id, ' ', 1) NOT IN (${names})`])
    const ids = await this.#database.rows<[string]>(
      `SELECT id FROM ${TABLE} WHERE starts_with(id, '${this.#ofRecords} ')`
    )
    this.#unwritten = new Set(ids.flat())
  }

  /** Notes the rows that the last step has set aside. One that has left the result is no longer missing. */
  async noteSetAside(): Promise<void> {
    const { sites, readable } = this.#failures
    const changes: string[] = []
    for (const site of sites) {
      const examples = await this.#database.rows<[number, bigint]>(
        `SELECT __failure, max(rowid) FROM ${site.table} GROUP BY ALL`
      )
      const id = `'${nameOf(site, this.#failures)} ' || md5(row(${site.identity.join(', ')})::VARCHAR)`
      for (const [failure, rowId] of examples) {
        const kind = withoutValues(await explain(this.#database, site, failure, rowId))
        const error = `${kind} in ${readable(bare(site.expressions[failure]!)).slice(0, 300)}`
        changes.push(
          `SELECT ${id}, if(__old, -1, 1) * ${site.weight}, ${quoteText(error)} FROM ${site.table} WHERE __failure = ${failure}`
        )
      }
    }
    if (changes.length > 0) await this.#apply(changes)
  }

  /** `rows` are all records of a step. Those of `failed` were replaced with tombstones. */
  async noteWritten(rows: PackedRows, failed: readonly FailedRow[]): Promise<void> {
    if (this.#unwritten.size + failed.length === 0) return
    const idOf = (key: Uint8Array): string => `${this.#ofRecords} ${hashOf(key)}`
    const changes: string[] = []
    rows.forEach(({ key }) => {
      const id = idOf(key!)
      if (this.#unwritten.delete(id)) changes.push(`('${id}', -1, NULL)`)
    })
    for (const { key, message } of failed) {
      this.#unwritten.add(idOf(key!))
      changes.push(`('${idOf(key!)}', 1, ${quoteText(message)})`)
    }
    if (changes.length > 0) await this.#apply([`VALUES ${changes.join(', ')}`])
  }

  /** Each SELECT returns an id, the number by which its count changes, and the error. */
  async #apply(changes: readonly string[]): Promise<void> {
    await this.#database.run(`CREATE OR REPLACE TEMP TABLE failed_changes AS
        SELECT id, sum(n) AS n, max(error::VARCHAR) AS error FROM (${changes.join(' UNION ALL ')}) t(id, n, error)
        GROUP BY id HAVING sum(n) <> 0;
      INSERT INTO ${CHANGED} SELECT id, false FROM failed_changes;
      MERGE INTO ${TABLE} a USING failed_changes b ON a.id = b.id
        WHEN MATCHED AND a.n + b.n <= 0 THEN DELETE
        WHEN MATCHED THEN UPDATE SET n = a.n + b.n
        WHEN NOT MATCHED AND b.n > 0 THEN INSERT VALUES (b.id, b.n, b.error, now())`)
    const [total] = await this.#database.rows<[number, string | null]>(
      `SELECT coalesce(sum(n), 0)::DOUBLE, arg_max(error, since) FROM ${TABLE}`
    )
    ;[this.count, this.error] = total!
  }
}
