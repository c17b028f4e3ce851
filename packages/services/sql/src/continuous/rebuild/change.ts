import { isDeepStrictEqual } from 'node:util'
import { KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { isAging } from '../plan/aging.ts'
import { planQuery } from '../plan/plan-query.ts'
import type { Plan } from '../plan/plan.ts'
import { type InputStart, type NextQuery, type QueryConfig, tablesByTopic, queryTextOf } from '../query-config.ts'
import { horizonOf } from '../run/checkpoint.ts'
import { replacedText } from '../run/input-errors.ts'
import { dependenceOf, type InputFacts, isInterrupted, lossesOf, startOf } from './loss.ts'
import { closesAlike, feedsState, stateMeaningOf, wholeMeaningOf } from './meaning.ts'
import { compactionLosses, type Served, surveyInputs } from './survey.ts'

/** A statement must not take long. The build reads everything before it switches. */
const SCAN_BYTES_MAX = 256 << 20

export type Definition = Omit<QueryConfig, 'starts' | 'output'>

export interface Wanted {
  readonly config: Definition
  readonly plan: Plan
  /** Set if the state is known to be wrong. */
  readonly fromLog?: boolean | undefined
  /** Set if a view's topic may lack rows. */
  readonly rewritesRows?: boolean | undefined
  /** Set if only the inputs' columns are wider, so that the earlier results are still right. */
  readonly isWidened?: boolean | undefined
}

/** How a query gets from one definition to another. */
export interface Change {
  /** Undefined if the query can simply continue. */
  readonly source: NextQuery['source'] | undefined
  /** Whether both definitions do the same with the same input. */
  readonly isSame: boolean
  /** Whether an input lacks the records that the query would read next. */
  readonly isInterrupted: boolean
  readonly starts: readonly InputStart[]
  /** Sentences about the input that the result would lack. */
  readonly losses: readonly string[]
  /** Whether a stream holds back results that the new definition may regard as written. */
  readonly dropsWindows: boolean
}

export const planStored = (database: Database, config: Definition): Promise<Plan> =>
  planQuery(database, queryTextOf(config), tablesByTopic(config))

/** Returns undefined if the definition is no longer accepted, as can happen to one of an earlier release. */
export const planIfValid = (database: Database, config: Definition): Promise<Plan | undefined> =>
  planStored(database, config).catch((error: unknown) => {
    if (error instanceof SqlError) return undefined
    throw error
  })

export const isReplayed = ({ kind }: Pick<QueryConfig, 'kind'>, plan: Plan, { input }: InputFacts): boolean =>
  kind === 'view' || feedsState(plan, input)

/** Chooses the cheapest way that gives the right result. It changes nothing in the cluster. */
export async function planChange(
  context: ChildContext,
  database: Database,
  served: Served,
  wanted: Wanted
): Promise<Change> {
  const { config, plan } = wanted
  const old = served.config
  const oldPlan = await planIfValid(database, old)
  const inputs = await surveyInputs(context, config, plan.inputs, served)
  const isView = config.kind === 'view'
  const movesStart = isView && (config.options.start ?? 'earliest') !== (old.options.start ?? 'earliest')
  // A stream's state is not made wrong by records that it never read, and computing it again would not bring them back.
  const spoilsState = (facts: InputFacts): boolean =>
    isReplayed(config, plan, facts) &&
    (isView || facts.input.role === 'table'
      ? isInterrupted(facts)
      : facts.partitions.some(({ cut }) => cut !== undefined))
  const hasSameState = oldPlan !== undefined && stateMeaningOf(oldPlan) === stateMeaningOf(plan)
  // A switch can be committed just before a statement cancels its build.
  const ownsState = served.checkpoints.every(({ build }) => build === old.build)
  const keepsState =
    ownsState &&
    old.migration === undefined &&
    oldPlan !== undefined &&
    (wanted.isWidened === true || hasSameState) &&
    !(wanted.fromLog && (isView || (config.hasState && !inputs.some(isInterrupted)))) &&
    !movesStart &&
    !inputs.some(spoilsState)
  // Only such a stream can have several tasks, and a build knows the positions of just one.
  const needsNoBuild = ownsState && !isView && !old.hasState && !config.hasState
  const isSamePlan = keepsState && wholeMeaningOf(oldPlan) === wholeMeaningOf(plan)
  const hasSameRows = wanted.isWidened === true || (isSamePlan && config.options.format === old.options.format)
  const keepsRows = !isView || (hasSameRows && !wanted.rewritesRows)
  let source: Change['source'] = 'log'
  if (needsNoBuild || (keepsState && hasSameState && keepsRows)) source = undefined
  else if (keepsState && keepsRows) source = 'conversion'
  else if (keepsState && hasSameState && hasAllRows(plan, served)) source = 'state'
  const dropped = isView && oldPlan !== undefined ? await droppedInputs(context, served, oldPlan, config) : []
  const replayed = inputs.filter((facts) => source === 'log' && isReplayed(config, plan, facts))
  return {
    source,
    isSame:
      isSamePlan &&
      source === undefined &&
      isDeepStrictEqual(config.options, old.options) &&
      isDeepStrictEqual(declaredIn(config), declaredIn(old)),
    isInterrupted: inputs.some(isInterrupted),
    starts: inputs.map((facts) => (movesStart ? facts.fresh : startOf(facts, config.kind))),
    dropsWindows: !isView && source === 'log' && holdsRows(served) && !(oldPlan && closesAlike(oldPlan, plan)),
    losses: [
      ...dropped,
      ...inputs.flatMap((facts) => lossesOf(facts, { kind: config.kind, isReplayed: replayed.includes(facts) })),
      ...(await compactionLosses(context, replayed, SCAN_BYTES_MAX))
    ]
  }
}

const holdsRows = ({ checkpoints }: Served): boolean =>
  checkpoints.some(({ state, watermarkMs }) => watermarkMs !== null && state.some(({ rows }) => rows > 0))

const declaredIn = ({ tables }: Definition): string[] =>
  tables.flatMap(({ topic, isDeclared }) => (isDeclared ? topic : []))

/** Describes what a view has counted from the topics that it no longer reads, and could never count again. */
async function droppedInputs(context: ChildContext, served: Served, oldPlan: Plan, { tables }: Definition) {
  const losses: string[] = []
  for (const input of oldPlan.inputs) {
    const { topic } = input.table
    if (tables.some((table) => table.topic === topic) || dependenceOf(served.config, input) === 'contents') continue
    try {
      const [facts] = await surveyInputs(context, served.config, [input], served)
      losses.push(...lossesOf(facts!, { kind: 'view', isReplayed: true }))
    } catch (error) {
      // The new owner of a query need not have access to its old inputs.
      if (error instanceof SqlError && error.kind === 'not-found') losses.push(replacedText(topic))
      else if (!(error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED)) throw error
    }
  }
  return losses
}

/** Whether all rows of a view follow from its state. */
const hasAllRows = (plan: Plan, { checkpoints }: Served): boolean =>
  checkpoints.length > 0 &&
  plan.output.isUpdating === true &&
  (!plan.state.some(isAging) || horizonOf(checkpoints[0]).timeMs === null)

/** Returns the job's config for a change: the new definition, or the old one with the new one as `next`. */
export function configAfter(
  old: QueryConfig,
  config: QueryConfig,
  { source, id, ...build }: Omit<NextQuery, 'config' | 'source'> & Pick<Change, 'source'> & { readonly id: string }
): QueryConfig {
  if (source === undefined) return { ...config, build: old.build, next: undefined }
  return { ...old, next: { config: { ...config, build: id, next: undefined, migration: undefined }, source, ...build } }
}
