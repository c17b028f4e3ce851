import type { Database } from '../../engine/database.ts'
import { diskTableOf, isAging } from '../plan/aging.ts'
import { inserting } from '../plan/lookups.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'
import type { InputPartition } from '../run/input-partition.ts'
import type { RunningOptions, RunningQuery } from '../run/running-query.ts'
import { changeOfResults } from './earlier-results.ts'
import { conversionsOf, convertedRows } from './state-conversion.ts'
import { cannotWiden } from './wider-query.ts'

/** Returns the options with which a query continues where another one with the same inputs stopped. */
export function startsAfter(earlier: RunningQuery | undefined): Pick<RunningOptions, 'startOf' | 'saved'> {
  if (earlier === undefined) return { startOf: () => 'earliest' }
  const { reader, watermark } = earlier
  const find = ({ stepTable }: PlanInput, partition: number) =>
    reader.partitions.find(({ input, place }) => input.stepTable === stepTable && place.partition === partition)
  const newestOf = ({ input, place }: InputPartition): number => {
    const partition = find(input, place.partition)
    return partition ? watermark.newestOf(partition) : -Infinity
  }
  return {
    startOf: (input, _topicId, partition) => find(input, partition)?.position ?? 'earliest',
    saved: { watermarkMs: watermark.currentMs, newestOf }
  }
}

/** The tables on disk would otherwise keep their rows and types when the state tables are created again. */
export async function dropDiskTables(database: Database, { state }: Plan): Promise<void> {
  for (const { name } of state.filter(isAging)) await database.run(`DROP TABLE IF EXISTS ${diskTableOf(name)}`)
}

/** Converts the state of a followed query. Returns the SQL that fills the new state tables once they exist. */
export async function carryState(database: Database, select: string, before: Plan, after: Plan): Promise<string[]> {
  const change = await changeOfResults(database, select, [before, after])
  if (change !== undefined) throw cannotWiden(`for the rows that it has already sent, ${change}`)
  const unfit = cannotWiden('its state cannot be converted without changing it')
  const conversions = conversionsOf(before, after)
  if (conversions === undefined) throw unfit
  const statements: string[] = []
  for (const conversion of conversions) {
    const { name } = conversion.to
    const rows = await convertedRows(database, conversion)
    if (rows === undefined) throw unfit
    await database.run(`CREATE TEMP TABLE converted_${name} AS ${rows}`)
    statements.push(`${inserting(conversion.to, `converted_${name}`)}; DROP TABLE converted_${name}`)
  }
  return statements
}
