import { isAging } from '../plan/aging.ts'
import { inserting } from '../plan/lookups.ts'
import { planQuery } from '../plan/plan-query.ts'
import type { Plan } from '../plan/plan.ts'
import { queryTextOf, tablesByTopic } from '../query-config.ts'
import type { Building, Built } from '../rebuild/building.ts'
import { planStored } from '../rebuild/change.ts'
import { HeldRows } from '../rebuild/held-rows.ts'
import { type Checkpoint, hasLayout, horizonOf, savedState } from '../run/checkpoint.ts'
import type { Committer } from '../run/committer.ts'
import { Forgetter } from '../run/forgetter.ts'
import { recordsSelect } from '../run/output-rows.ts'
import { recordBytesMaxOf } from '../run/record-size.ts'
import { restore } from '../run/restore.ts'
import { keyText, valueText } from '../run/state-format.ts'
import { Stepper } from '../run/stepper.ts'
import { isCarried, type Move } from './mapping.ts'
import { requireMoves } from './migrate.ts'
import { hadAmbiguousKeys, rekeyingSelect } from './record-keys.ts'

const YEAR_1_MS = Date.parse('0001-01-01T00:00:00Z')

const savedTableOf = ({ from }: Move): string => `saved_${from.name}`

/**
 * Moves the state of release 0.3.0 into today's tables, for a query whose input is no longer whole. `loss` says what is
 * missing. A view's rows that follow from the move are written in the transaction of the switch.
 */
export async function buildFromEarlierState(building: Building, committer: Committer, loss: Error): Promise<Built> {
  const { context, database, served } = building
  const { job, task, stateTopic: topic } = context
  const { name, config } = job
  const checkpoint = await building.servedCheckpoint()
  const usual = await planStored(database, config)
  const moves = requireMoves({ ...config, migration: served.migration }, usual, checkpoint, loss)
  await restore(context, database, { topic, task, state: moves.map(({ from }) => from), onProgress() {} })
  for (const move of moves) await database.run(`ALTER TABLE ${move.from.name} RENAME TO ${savedTableOf(move)}`)

  const emitsAll = config.kind === 'view' && hasAllRows(usual, checkpoint!)
  const plan = await planQuery(
    database,
    { ...queryTextOf(config), emitsAll, extraRows: extraRowsOf(moves) },
    tablesByTopic(config)
  )
  const rowBytesMax = await recordBytesMaxOf(context, name)
  const rekeys = config.kind === 'view' && !emitsAll && usual.output.isUpdating && hadAmbiguousKeys(usual.output)
  const stepperOf = (one: Plan): Stepper =>
    new Stepper(context, database, {
      plan: one,
      select: rekeys ? rekeyingSelect(one) : recordsSelect(one, config.kind),
      rowBytesMax
    })
  const stepper = stepperOf(plan)
  await stepper.createTables()
  for (const move of moves.filter(({ to, isReplayed }) => to !== undefined && !isReplayed)) {
    const { from, to } = move
    const rowId = from.columns.length < to!.columns.length ? `, uuid() AS ${to!.key[0]}` : ''
    await database.run(inserting(to!, `(SELECT *${rowId} FROM ${savedTableOf(move)})`))
  }
  const rows = emitsAll ? await HeldRows.create(database, 'built_rows') : undefined
  if (config.kind === 'view') {
    const watermarkMs = checkpoint!.watermarkMs ?? -Infinity
    await new Forgetter(context, database, { plan, horizon: horizonOf(checkpoint), retentionMs: undefined }).apply()
    const outcome = await stepper.run([], watermarkMs, () => watermarkMs)
    await (rows ? rows.add(outcome.rows) : committer.write({ rows: outcome.rows, rejections: [] }))
    await rows?.fold()
    if (rekeys) {
      // The topic may have rows that the state lacks, so it cannot be compared. Only the others can still change.
      const whole = await planQuery(database, { ...queryTextOf(config), emitsAll: true }, tablesByTopic(config))
      const all = await stepperOf(whole).run([], watermarkMs, () => watermarkMs)
      await committer.write({ rows: all.rows, rejections: [] })
    }
  }

  const state = await HeldRows.create(database, 'built_state')
  const counts: number[] = []
  for (const table of plan.state) {
    await state.addAll(`SELECT ${keyText(table, 's')}, ${valueText(table, 's')} FROM ${table.name} s`)
    counts.push(Number((await database.rows<[bigint]>(`SELECT count(*) FROM ${table.name}`))[0]![0]))
  }
  // Rows that 0.3.0 joined without an aggregate exist only in the view's topic, like those of forgotten windows.
  const horizon = {
    timeMs: checkpoint!.watermarkMs ?? (lacksJoinedRows(plan, checkpoint!) ? YEAR_1_MS : null),
    marks: []
  }
  return {
    checkpoint: { ...checkpoint!, horizon, ...savedState(plan.state, counts) },
    rows: rows?.table,
    state,
    rejected: []
  }
}

/** If so, the view is compared with its state, which replaces the records whose keys have changed. */
const hasAllRows = ({ state, output }: Plan, checkpoint: Checkpoint): boolean =>
  output.isUpdating === true && hasLayout(checkpoint, state) && !state.some(isAging)

const lacksJoinedRows = ({ state }: Plan, checkpoint: Checkpoint): boolean =>
  !hasLayout(checkpoint, state) && !state.some(isCarried)

/** The saved rows that must pass through a step as new rows. */
function extraRowsOf(moves: readonly Move[]): Map<string, string> {
  const replayed = moves.filter(({ isReplayed }) => isReplayed)
  if (replayed.some(({ to }) => !to!.takesExtraRows))
    throw new Error('The plan has no place for the rows that release 0.3.0 was holding back.')
  return new Map(replayed.map((move) => [move.to!.name, savedTableOf(move)]))
}
