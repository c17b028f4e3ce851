import type { Building, Built } from '../rebuild/building.ts'
import { savedRows, savedState } from '../run/checkpoint.ts'
import { planStored } from '../rebuild/change.ts'
import { HeldRows } from '../rebuild/held-rows.ts'
import { restore } from '../run/restore.ts'
import { keyText, valueText } from '../run/state-format.ts'
import { Stepper } from '../run/stepper.ts'
import { conversionsOf, convertedRows } from './state-conversion.ts'

/**
 * Converts the saved state to wider columns. The output stays as it is, and no input is read. Returns undefined if a
 * value would change, so that the state must be computed from the log.
 */
export async function buildByConversion(building: Building): Promise<Built | undefined> {
  const { context, database, served, old } = building
  const { job, task, stateTopic: topic } = context
  await old.stop()
  const checkpoint = await building.servedCheckpoint()
  const [before, after] = [await planStored(database, served), await planStored(database, job.config)]
  const conversions = conversionsOf(before, after)
  if (checkpoint === undefined || checkpoint.build !== served.build || conversions === undefined) return undefined
  await new Stepper(context, database, { plan: before, select: '', rowBytesMax: Infinity }).createTables()
  await restore(context, database, { topic, task, state: before.state, from: checkpoint.stateFrom, onProgress() {} })
  const state = await HeldRows.create(database, 'built_state')
  for (const conversion of conversions) {
    const rows = await convertedRows(database, conversion)
    if (rows === undefined) return undefined
    await state.addAll(`SELECT ${keyText(conversion.to, 's')}, ${valueText(conversion.to, 's')} FROM (${rows}) s`)
  }
  return {
    checkpoint: { ...checkpoint, ...savedState(after.state, savedRows(checkpoint)) },
    rows: undefined,
    state,
    rejected: []
  }
}
