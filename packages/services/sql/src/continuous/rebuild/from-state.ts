import { KafkaError } from '@gregor/client'
import { isAging } from '../plan/aging.ts'
import { planQuery } from '../plan/plan-query.ts'
import { tablesByTopic, queryTextOf } from '../query-config.ts'
import { horizonOf } from '../run/checkpoint.ts'
import { recordsSelect } from '../run/output-rows.ts'
import { recordBytesMaxOf } from '../run/record-size.ts'
import { restore } from '../run/restore.ts'
import { Stepper } from '../run/stepper.ts'
import type { Building, Built } from './building.ts'

const ROWS = 'built_rows'

/** Computes all rows of a view from the saved state. Returns undefined if they must be computed from the log. */
export async function buildFromState(building: Building): Promise<Built | undefined> {
  const { context, database, served, old } = building
  const { job, task, stateTopic: topic } = context
  await old.stop()
  const checkpoint = await building.servedCheckpoint()
  if (checkpoint === undefined || checkpoint.build !== served.build) return undefined
  try {
    const plan = await planQuery(database, { ...queryTextOf(job.config), emitsAll: true }, tablesByTopic(job.config))
    // The rows of forgotten windows exist only in the view's topic.
    if (plan.state.some(isAging) && horizonOf(checkpoint).timeMs !== null) return undefined
    const select = 'SELECT NULL::VARCHAR, NULL::VARCHAR, NULL, NULL LIMIT 0'
    const stepper = new Stepper(context, database, { plan, select, rowBytesMax: Infinity })
    await stepper.createTables()
    await restore(context, database, { topic, task, state: plan.state, from: checkpoint.stateFrom, onProgress() {} })
    const watermarkMs = checkpoint.watermarkMs ?? -Infinity
    await stepper.run([], watermarkMs, () => watermarkMs)
    await database.run(
      `CREATE TEMP TABLE ${ROWS} AS SELECT key, value FROM (${recordsSelect(plan, 'view')}) AS records(key, value)`
    )
    const bytesMax = await recordBytesMaxOf(context, job.name)
    const large = await database.rows(`SELECT 1 FROM ${ROWS} WHERE strlen(key) + strlen(value) > ${bytesMax} LIMIT 1`)
    // Only a build from the log notes which rows are missing from the view.
    if (large.length > 0) return undefined
    return { checkpoint, rows: ROWS, state: undefined, rejected: [] }
  } catch (error) {
    // A build from the log handles the failing rows as the running view will, or reports why it cannot.
    if (error instanceof KafkaError) throw error
    return undefined
  }
}
