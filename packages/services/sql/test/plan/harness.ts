import { diskTableOf, HORIZON_VARIABLE, isAging } from '../../src/continuous/plan/aging.ts'
import { lateBefore } from '../../src/continuous/plan/fragments.ts'
import { inserting, rowsInMemory } from '../../src/continuous/plan/lookups.ts'
import { type Plan, type PlanInput, type QueryText, STEP_TIMES } from '../../src/continuous/plan/plan.ts'
import { bringingBack, creatingDisk, forgetting, movingOut } from '../../src/continuous/run/disk-tables.ts'
import { changesOf, emptyChangedKeys, emptyState, sameKey } from '../../src/continuous/run/tables.ts'
import type { Column, Database } from '../../src/engine/database.ts'
import { quoteName } from '../../src/engine/quote.ts'
import { baseTable } from '../../src/syntax/build.ts'
import { parseSelect, sqlOf } from '../../src/syntax/parse.ts'
import { topicUseOf } from '../../src/syntax/topics.ts'
import { mapTableRefs } from '../../src/syntax/walk.ts'
import { expandWindows } from '../../src/syntax/windows.ts'
import { escapedKeyColumn, metadataColumns, type TableDefinition } from '../../src/tables/table.ts'

const create = (name: string, columns: readonly Column[]): string =>
  `CREATE OR REPLACE TEMP TABLE ${name} (${columns.map((column) => `${quoteName(column.name)} ${column.type}`).join(', ')})`

/** Renders a row as text. Doubles are rounded, because the order of additions changes their last digits. */
function textOf(columns: readonly Column[]): string {
  const values = columns.map(({ name, type }) =>
    type === 'DOUBLE' ? `round(${quoteName(name)}, 6) + 0` : quoteName(name)
  )
  return `json_array(${values.join(', ')})::VARCHAR`
}

const WATERMARK = `(SELECT watermark FROM ${STEP_TIMES})`

/** Plays the part of the task: it feeds a plan, collects its output, and saves the state that the plan reports. */
export class PlanRunner {
  readonly #db: Database
  readonly #plan: Plan
  readonly #kind: QueryText['kind']
  readonly #results = new Map<string | number, string>()
  #hasForgotten = false

  constructor(db: Database, plan: Plan, kind: QueryText['kind']) {
    this.#db = db
    this.#plan = plan
    this.#kind = kind
  }

  get results(): string[] {
    return [...this.#results.values()].sort()
  }

  async start(): Promise<void> {
    const { inputs, state } = this.#plan
    await this.#db.run(
      [
        `CREATE OR REPLACE TEMP TABLE ${STEP_TIMES} AS SELECT '-infinity'::TIMESTAMP AS previous_watermark, '-infinity'::TIMESTAMP AS watermark`,
        ...inputs.map(({ table }) =>
          create(`accepted_${table.topic}`, [
            ...table.columns,
            ...metadataColumns,
            { name: '_limit', type: 'TIMESTAMP' }
          ])
        ),
        ...state.flatMap((table) => [
          emptyState(table),
          create(`saved_${table.name}`, table.columns),
          emptyChangedKeys(table)
        ]),
        `RESET VARIABLE ${HORIZON_VARIABLE}`,
        ...state
          .filter(isAging)
          .flatMap((table) => [`DROP TABLE IF EXISTS ${diskTableOf(table.name)}`, ...creatingDisk(table)])
      ].join(';')
    )
  }

  /** `recordsOf` returns a SELECT of the new records, and `watermark` is a TIMESTAMP expression. */
  async step(recordsOf: (input: PlanInput) => string, watermark: string): Promise<void> {
    const { inputs, step, output } = this.#plan
    const limit = lateBefore({ query: { kind: this.#kind, select: '' } })
    // Whatever the plan says, a view that has forgotten nothing must count every record.
    const acceptsAll = this.#kind === 'view' && !this.#hasForgotten
    const feed = inputs.flatMap((input) => {
      const { table, columns, stepTable, eventTime, acceptsNoTime, isLate } = input
      const all = `FROM (${recordsOf(input)}) WHERE ${eventTime && !acceptsNoTime ? `isfinite(${eventTime})` : 'true'}`
      const accepted = `${all} AND ${isLate ?? 'false'} IS NOT TRUE`
      return [
        `INSERT INTO accepted_${table.topic} BY NAME SELECT *, ${limit} AS _limit ${acceptsAll ? all : accepted}`,
        `CREATE OR REPLACE TEMP TABLE ${stepTable} AS SELECT ${columns.map(({ name }) => quoteName(name)).join()}
          FROM (SELECT *, NULL::BOOLEAN AS ${quoteName(escapedKeyColumn.name)} ${accepted})`
      ]
    })
    const times = `UPDATE ${STEP_TIMES} SET previous_watermark = watermark, watermark = greatest(watermark, ${watermark})`
    await this.#db.run([times, ...feed, ...step].join(';\n'))
    const key = textOf(output.columns.filter(({ name }) => output.key.includes(name)))
    const rows = await this.#db.rows<[string, string, boolean]>(
      `SELECT ${key}, ${textOf(output.columns)}, __deleted FROM (${output.select})`
    )
    if (this.#kind === 'view' && new Set(rows.map(([id]) => id)).size < rows.length)
      throw new Error('A key was written twice in one step')
    for (const [id, row, isDeleted] of rows) {
      if (!isDeleted) this.#results.set(this.#kind === 'view' ? id : this.#results.size, row)
      else if (!this.#results.delete(id)) throw new Error(`The key ${id} was deleted, but had not been written`)
    }
  }

  /** Saves the rows whose keys were reported, and moves the rows that are behind the watermark to disk. */
  async commit(): Promise<void> {
    const { state } = this.#plan
    for (const table of state) {
      const { name, key } = table
      const changed = `(SELECT c.* ${changesOf(table)})`
      const isSame = sameKey(table, 'a', 'b')
      await this.#db.run(`DELETE FROM saved_${name} a USING ${changed} b WHERE ${isSame};
        INSERT INTO saved_${name} SELECT DISTINCT ON (${key.join()}) * FROM ${rowsInMemory(table)} a SEMI JOIN ${changed} b ON ${isSame};
        ${emptyChangedKeys(table)}`)
    }
    for (const table of state.filter(isAging)) await this.#db.run(movingOut(table, WATERMARK).join(';'))
  }

  /** Commits, and then rebuilds the state from all the saved rows. */
  async restart(): Promise<void> {
    await this.commit()
    const { state } = this.#plan
    const loading = state.flatMap((table) => {
      const { name } = table
      if (!isAging(table)) return [emptyState(table), inserting(table, `saved_${name}`)]
      return [emptyState(table), `CREATE OR REPLACE TABLE ${diskTableOf(name)} AS FROM saved_${name}`]
    })
    const thawing = state.filter(isAging).flatMap((table) => bringingBack(table, WATERMARK))
    for (const statement of [...loading, ...thawing]) await this.#db.run(statement)
  }

  /** Moves the horizon of a view to a TIMESTAMP expression. */
  async forget(horizon: string): Promise<void> {
    this.#hasForgotten = true
    const deletes = this.#plan.state.filter(isAging).flatMap((table) => forgetting(table, horizon, 1000))
    await this.#db.run([`SET VARIABLE ${HORIZON_VARIABLE} = ${horizon}`, ...deletes].join(';'))
  }

  /** Counts the rows in memory. */
  stateRows(): Promise<number> {
    return this.#count(this.#plan.state.map(({ name }) => name))
  }

  /** Counts the rows on disk and in the state topic. */
  savedRows(): Promise<number> {
    return this.#count(this.#plan.state.filter(isAging).flatMap(({ name }) => [diskTableOf(name), `saved_${name}`]))
  }

  async #count(tables: readonly string[]): Promise<number> {
    const counts = tables.map((name) => `(SELECT count(*) FROM ${name})`)
    const [row] = await this.#db.rows<[bigint]>(`SELECT ${['0', ...counts].join(' + ')}`)
    return Number(row?.[0])
  }

  /** Runs the SELECT once over the accepted records, without the planner. */
  async expected(select: string, tables: ReadonlyMap<string, TableDefinition>): Promise<string[]> {
    for (const { table } of this.#plan.inputs)
      await this.#db.run(`CREATE OR REPLACE TEMP TABLE latest_${table.topic} AS FROM (FROM accepted_${table.topic}
        QUALIFY row_number() OVER (PARTITION BY _key ORDER BY _offset DESC) = 1) WHERE _value IS NOT NULL`)
    // A record counts only in the hopping windows that were open when it arrived.
    if (this.#plan.inputs.some(({ isPartlyLate }) => isPartlyLate !== undefined))
      select = select.replaceAll(/hop\(a,[^)]*\)/g, '(FROM $& WHERE window_end > _limit)')
    const query = mapTableRefs(
      await expandWindows(this.#db, await parseSelect(this.#db, select)),
      (from, commonTables) => {
        const use = topicUseOf(from, commonTables)
        if (!use) return from
        const isLatest = use.mode === 'latest' || (use.mode === undefined && tables.get(use.topic)?.isCompacted)
        return baseTable(`${isLatest ? 'latest' : 'accepted'}_${use.topic}`, from.alias || use.topic)
      }
    )
    const sql = await sqlOf(this.#db, query)
    const { columns } = this.#plan.output
    const actual = await this.#db.columnsOf(sql)
    const different = columns.find(
      ({ name, type }) => !actual.some((column) => column.name === name && column.type === type)
    )
    if (different)
      throw new Error(`The SELECT has no column ${different.name} ${different.type}: ${JSON.stringify(actual)}`)
    return (await this.#db.rows<[string]>(`SELECT ${textOf(columns)} FROM (${sql})`)).map(([row]) => row).sort()
  }
}
