import { isDeepStrictEqual } from 'node:util'
import { retry } from '@gregor/client'
import type { TaskReport } from '@gregor/jobs'
import { functionKinds } from '../../syntax/analysis/functions.ts'
import { parseSelect } from '../../syntax/parse.ts'
import { volatilityOf } from '../compare/clock.ts'
import { differenceCount, writesText } from '../compare/differences.ts'
import { presentReach } from '../compare/reach.ts'
import { planStored } from '../rebuild/change.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { PackedRows } from '../run/packed-rows.ts'
import type { QueryContext, TaskParts } from '../run/task-parts.ts'
import { UpstreamColumns } from '../run/upstream-columns.ts'
import { refresh, RefreshFailed } from './refresh.ts'

const REPORT_INTERVAL_MS = 1000
const RETRY_MS_MAX = 60_000

export interface LoopOptions {
  readonly last: Checkpoint | undefined
  /** Throws if the view's topic must not be written. */
  readonly checkOutput: () => Promise<void>
  readonly isDone?: (() => boolean) | undefined
}

async function planned({ job: { config } }: QueryContext, { openEngine }: TaskParts) {
  const { engine } = await openEngine()
  try {
    const plan = await planStored(engine, config)
    const { isVolatile } = volatilityOf(await parseSelect(engine, config.select), await functionKinds(engine))
    // Compaction changes the history of a topic without moving its offsets.
    const readsHistory = plan.inputs.some(({ role, table }) => role === 'stream' && table.isCompacted)
    return { plan, changesByItself: isVolatile || readsHistory }
  } finally {
    engine.close()
  }
}

/** Keeps a view with the option `refresh` current, until the context stops. */
export async function refreshRegularly(context: QueryContext, parts: TaskParts, options: LoopOptions): Promise<void> {
  const { clock, stopping } = context
  const intervalMs = context.job.config.options.refreshMs!
  const { plan, changesByItself } = await planned(context, parts)
  const upstream = new UpstreamColumns(context, plan, context.job.config.tables)
  const isRunning = (): boolean => !stopping.aborted && options.isDone?.() !== true
  let [reached, details]: [unknown, TaskReport['details']] = [undefined, {}]
  let currentAtMs = clock.monotonicMs()
  while (isRunning()) {
    const startMs = clock.monotonicMs()
    await retry(context, options.checkOutput)
    const reach = await presentReach(context, plan.inputs, context.job.config.options)
    await upstream.check()
    const offsets = reach.map(({ topicId, ranges }) => [topicId, ranges])
    const hasMoved = !isDeepStrictEqual(offsets, reached)
    const outcome =
      hasMoved || changesByItself ? await refresh(context, parts, plan, reach).catch(asFailure) : undefined
    const waitMs = outcome instanceof RefreshFailed ? Math.min(intervalMs, RETRY_MS_MAX) : intervalMs
    if (outcome instanceof RefreshFailed) {
      details = { ...details, error: outcome.message }
      reached = undefined
    } else if (outcome !== undefined) {
      const { checkpoint, differences } = outcome
      if (hasMoved || differenceCount(differences) > 0)
        await parts.committer.commit(PackedRows.none, { ...checkpoint, stateFrom: options.last?.stateFrom })
      reached = offsets
      details = {
        rows: differences.rows,
        refreshedAt: new Date(checkpoint.refreshedAtMs).toISOString(),
        refreshMs: Math.round(clock.monotonicMs() - startMs),
        refreshed: writesText(differences),
        ...checkpoint.figures
      }
    }
    if (reached !== undefined) currentAtMs = startMs
    do {
      const secondsBehind = Math.floor(Math.max(0, clock.monotonicMs() - currentAtMs - intervalMs) / 1000)
      context.report({ phase: 'running', details: { shape: plan.shape, ...details, secondsBehind } })
      await context.pause(Math.max(0, Math.min(REPORT_INTERVAL_MS, startMs + waitMs - clock.monotonicMs())))
    } while (clock.monotonicMs() < startMs + waitMs && isRunning())
  }
}

/** A restart of the task would only delay the next attempt. */
function asFailure(error: unknown): RefreshFailed {
  if (error instanceof RefreshFailed) return error
  throw error
}

/** Writes the first result of a new definition, in the transaction that also deletes the state of the old one. */
export async function switchByRefresh(context: QueryContext, parts: TaskParts): Promise<void> {
  const { plan } = await planned(context, parts)
  const { checkpoint, differences } = await refresh(
    context,
    parts,
    plan,
    await presentReach(context, plan.inputs, context.job.config.options)
  )
  const stateFrom = await parts.committer.deleteState()
  context.stopping.throwIfAborted()
  await parts.committer.commit(PackedRows.none, { ...checkpoint, stateFrom, rebuilt: writesText(differences) })
}
