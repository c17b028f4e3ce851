import type { TableVerification } from '@gregor/admin/connect'
import { asError } from '@gregor/base'
import { RecordError } from '@gregor/data'
import { tableText } from '../connectors/database/database.ts'
import { Catalog } from '../connectors/postgres/catalog.ts'
import { planTables, type PublishedTable, type SkippedTable } from '../connectors/postgres/plan.ts'
import { fullName } from '../connectors/postgres/settings.ts'
import { type CatchUpPorts, catchUp } from './catch-up.ts'
import { compare } from './compare.ts'
import { comparisonOf } from './comparison.ts'
import type { OpenSink, OpenSource } from './ports.ts'
import { type Route, routeOf } from './route.ts'

interface Copy {
  readonly source: OpenSource
  readonly table: PublishedTable | SkippedTable
  /** A string says why the table's rows cannot be traced to a target. */
  readonly route: Route | string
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
  const targets = copies.map(({ route }) => (typeof route === 'string' ? null : tableText(route.target)))
  const results: TableVerification[] = []
  for (const [index, { source, table, route }] of copies.entries()) {
    if (!source.isChosen) continue
    const target = targets[index]!
    const names = { source: source.name, table: fullName(table), sink: sink.name, target }
    try {
      if (typeof route === 'string') throw new Error(route)
      if ('message' in table) throw new Error(`The source cannot read it: ${table.message}`)
      const { skippedColumns, ...sides } = await comparisonOf(source.database, table, route, sink)
      const { behind, ...outcome } = await compare({
        ...sides,
        isShared: targets.indexOf(target) !== targets.lastIndexOf(target),
        catchUp: () => catchUp(source, sink, { ...names, topic: route.topic }, ports)
      })
      const isEqual = outcome.missing + outcome.extra + outcome.changed === 0 && !outcome.isPartial
      const verdict = isEqual ? 'equal' : behind === undefined ? 'different' : 'behind'
      results.push({ ...names, verdict, reason: isEqual ? null : (behind ?? null), ...outcome, skippedColumns })
    } catch (error) {
      results.push({ ...names, verdict: 'unknown', reason: asError(error).message, ...nothingCompared })
    }
  }
  return results
}

async function copiesOf(source: OpenSource, { config, settings }: OpenSink): Promise<Copy[]> {
  const catalog = new Catalog(source.database)
  const copies: Copy[] = []
  const { tables, skipped } = await planTables(source.database, source.config, source.topics)
  for (const table of [...tables, ...skipped]) {
    const shape = await catalog.describe(
      { ...table, topic: source.topics.of(table) },
      'columns' in table ? table.columns : null
    )
    try {
      const route = routeOf({ source: source.config, sink: config, settings }, shape)
      if (route !== undefined) copies.push({ source, table, route })
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      copies.push({ source, table, route: `Its rows cannot be traced to a table. ${error.message}` })
    }
  }
  return copies
}
