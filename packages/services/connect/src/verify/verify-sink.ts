import type { TableVerification } from '@gregor/admin/connect'
import { asError, entryOf } from '@gregor/base'
import { listText } from '@gregor/base/format'
import { RecordError } from '@gregor/data'
import { tableText } from '../connectors/database/database.ts'
import { Catalog } from '../connectors/postgres/catalog.ts'
import { planTables, type PublishedTable } from '../connectors/postgres/plan.ts'
import { goneText } from '../connectors/postgres/reads/gone-tables.ts'
import { fullName } from '../connectors/postgres/settings.ts'
import type { TableShape } from '../connectors/postgres/table-shape.ts'
import { TableError } from '../kit/index.ts'
import { type CatchUpPorts, catchUp } from './catch-up.ts'
import { compare, type Comparison, type Outcome } from './compare.ts'
import { comparisonOf } from './comparison.ts'
import type { OpenSink, OpenSource } from './ports.ts'
import { type Route, routeOf } from './route.ts'
import { unionOf } from './table-side.ts'

interface Copy {
  readonly source: OpenSource
  readonly name: string
  readonly target: string | null
  /** A string says why the table cannot be compared. */
  readonly traced: { readonly table: PublishedTable; readonly route: Route } | string
}

/** Enough to find the copy of a table that no longer exists. */
const anyColumns = {
  columns: [{ name: 'id', type: { name: 'text', modifier: -1 }, isOptional: false, defaultExpression: null }],
  key: ['id'],
  identity: ['id']
}

const nothingCompared = {
  sourceRows: null,
  targetRows: null,
  missing: 0,
  extra: 0,
  changed: 0,
  busy: 0,
  isPartial: false,
  examples: [],
  skippedColumns: []
}

/** Compares each table that a sink copies from these sources. */
export async function verifySink(
  sink: OpenSink,
  sources: readonly OpenSource[],
  ports: CatchUpPorts
): Promise<TableVerification[]> {
  const copies: Copy[] = []
  for (const source of sources) copies.push(...(await copiesOf(source, sink)))
  const leftovers = new Map<string | null, Promise<Outcome>>()
  const results: TableVerification[] = []
  for (const copy of copies.filter(({ source }) => source.isChosen)) {
    const { source, name, target } = copy
    const names = { source: source.name, table: name, sink: sink.name, target }
    try {
      const sharing = copies.filter((other) => other.target === target)
      const { skippedColumns, unlikeColumns, ...sides } = await sidesOf(copy, sink, ports)
      let outcome = await compare({ ...sides, isShared: sharing.length > 1 })
      const gaps =
        unlikeColumns.length > 0
          ? [`The types in the two tables have no common text for ${listText(unlikeColumns)}.`]
          : []
      if (sharing.length > 1 && outcome.behind === undefined)
        await entryOf(leftovers, target, () => leftoversOf(sharing, sink, ports)).then(
          (rest) => (outcome = withLeftovers(outcome, rest)),
          (error: unknown) =>
            gaps.push(`Other tables share the copy, and its extra rows are unknown. ${asError(error).message}`)
        )
      const { behind: _, ...counts } = outcome
      results.push({ ...names, ...verdictOf(outcome, gaps), ...counts, skippedColumns })
    } catch (error) {
      const verdict = source.gone.some((table) => fullName(table) === name) ? 'gone' : 'unknown'
      results.push({ ...names, verdict, reason: asError(error).message, ...nothingCompared })
    }
  }
  return results
}

/** `gaps` say what could not be compared. */
function verdictOf(outcome: Outcome, gaps: readonly string[]): Pick<TableVerification, 'verdict' | 'reason'> {
  const { missing, extra, changed, busy, isPartial, behind } = outcome
  const isDifferent = missing + extra + changed > 0 || isPartial
  if (behind !== undefined && (isDifferent || busy > 0)) return { verdict: 'behind', reason: behind }
  const verdict = isDifferent ? 'different' : gaps.length + busy > 0 ? 'partial' : 'equal'
  return { verdict, reason: gaps.join(' ') || null }
}

async function sidesOf({ source, name, traced }: Copy, sink: OpenSink, ports: CatchUpPorts, onlyKeys = false) {
  if (typeof traced === 'string') throw new Error(traced)
  const { table, route } = traced
  const key = route.fields.filter(({ isKey }) => isKey)
  const fields = onlyKeys && key.length > 0 ? key : route.fields
  const names = { source: source.name, table: name, sink: sink.name, topic: route.topic }
  return {
    ...(await comparisonOf(source.database, table, { ...route, fields }, sink)),
    catchUp: (meanwhile?: () => Promise<void>) => catchUp(source, sink, names, ports, meanwhile)
  }
}

/** Compares the keys of a target with those of all tables that are copied to it. */
async function leftoversOf(sharing: readonly Copy[], sink: OpenSink, ports: CatchUpPorts): Promise<Outcome> {
  const all: Omit<Comparison, 'isShared'>[] = []
  for (const copy of sharing) all.push(await sidesOf(copy, sink, ports, true))
  return compare({
    ...all[0]!,
    source: unionOf(all.map(({ source }) => source)),
    isShared: false,
    async catchUp(meanwhile) {
      let behind: string | undefined
      for (const one of all) behind ??= await one.catchUp(meanwhile)
      return behind
    }
  })
}

/** Nothing shows which table an extra row came from, so it counts for each. */
const withLeftovers = (own: Outcome, rest: Outcome): Outcome => ({
  ...own,
  extra: Math.max(own.extra, rest.extra),
  busy: Math.max(own.busy, rest.busy),
  isPartial: own.isPartial || rest.isPartial,
  examples: [...own.examples, ...rest.examples.filter(({ kind }) => kind === 'extra')],
  behind: rest.behind
})

async function copiesOf(source: OpenSource, { config, settings }: OpenSink): Promise<Copy[]> {
  const catalog = new Catalog(source.database)
  const copies: Copy[] = []
  const add = (shape: TableShape, table: PublishedTable | string): void => {
    const name = fullName(shape)
    try {
      const route = routeOf({ source: source.config, sink: config, settings }, shape)
      if (route === undefined) return
      copies.push({
        source,
        name,
        target: tableText(route.target),
        traced: typeof table === 'string' ? table : { table, route }
      })
    } catch (error) {
      if (!(error instanceof RecordError || error instanceof TableError)) throw error
      const traced = typeof table === 'string' ? table : `Its rows cannot be traced to a table. ${error.message}`
      copies.push({ source, name, target: null, traced })
    }
  }
  const { tables, skipped } = await planTables(source.database, source.config, source.topics)
  for (const table of [...tables, ...skipped]) {
    const shape = await catalog.describe(
      { ...table, topic: source.topics.of(table) },
      'columns' in table ? table.columns : null
    )
    add(shape, 'message' in table ? `The source cannot read it: ${table.message}` : table)
  }
  for (const table of source.gone) add({ ...table, ...anyColumns }, goneText(table, source.name))
  return copies
}
