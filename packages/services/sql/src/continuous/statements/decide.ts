import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { askBroker, type StoredQuery } from '../calls.ts'
import { planQuery } from '../plan/plan-query.ts'
import type { Plan } from '../plan/plan.ts'
import { currentFormat, kindText, type QueryConfig, queryTextOf } from '../query-config.ts'
import { surveyInputs } from '../rebuild/survey.ts'
import { expiringInputs } from '../refresh/expiring-inputs.ts'
import { withRefreshAdvice } from '../refresh/plan.ts'
import { recordsSelect } from '../run/output-rows.ts'
import { StateTables } from '../run/state-tables.ts'
import { Stepper } from '../run/stepper.ts'
import { tablesOf } from '../tables-of.ts'
import { findQuery } from '../upgrade/upgraded.ts'
import { checkOptions, checkTaskCount } from './check-options.ts'
import { renamedColumns, renamedFields } from './column-warnings.ts'
import { checkExistingTopics, type OutputTopic, weakerTopics } from './output-topics.ts'
import type { CreateStatement } from './parse.ts'
import { outdatedReaders } from './readers.ts'
import { changeOf, isSettled, type Replaced, replacedBy, type Replacement, unchangedText } from './replacing.ts'

const DROPPED_WINDOWS =
  'The open windows of the old definition are never written, and neither are new windows that have already ended. Some recent records may therefore be in no result. To get all results, create a stream with another name.'

/** The query that a statement defines. Its output topic may not exist yet. */
export interface Draft {
  readonly config: Omit<QueryConfig, 'output'>
  readonly plan: Plan
  /** Undefined if the output topic has to be created. */
  readonly topic: OutputTopic | undefined
  readonly warnings: readonly string[]
}

/** What a CREATE statement will do. */
export type Decision =
  | { readonly action: 'nothing'; readonly message: string }
  | (Draft & { readonly action: 'create' })
  | (Draft &
      Pick<Replacement, 'source' | 'losses' | 'isWidened'> & {
        readonly action: 'replace'
        readonly previous: StoredQuery
      })

/** Checks a statement, and throws if it must be refused for any reason but `losses`. It changes nothing in the cluster. */
export async function decide(
  context: ChildContext,
  database: AppendableDatabase,
  statement: CreateStatement
): Promise<Decision> {
  const { name, kind, select, options } = statement
  const found = await findQuery(context, database, name)
  const previous = found?.job ?? null
  if (previous !== null) {
    if (statement.ifExists === 'keep') {
      const message = `The ${kindText(previous.config.kind)} ${name} already exists, and was not changed.`
      return { action: 'nothing', message }
    }
    checkReplacing(statement, previous.config)
  }
  const replaced = found === null ? undefined : await replacedBy(context, database, statement, found)
  const outcome = await planned(context, database, statement, replaced).catch((error: unknown) => {
    // For example, the records that showed a field have expired. The query still has its columns.
    if (!(error instanceof SqlError && error.kind === 'invalid' && replaced && isSettled(replaced))) throw error
  })
  if (outcome === undefined) return { action: 'nothing', message: unchangedText(replaced!) }
  const { tables, plan } = outcome
  checkOptions(statement, plan)
  await askBroker(context, 'sql.checkCreate', {
    name,
    topics: tables.map(({ topic }) => topic),
    owner: previous?.owner ?? null
  })
  const topic = await checkExistingTopics(context, statement, previous?.config)
  const config = { version: currentFormat.version, kind, select, options, tables, hasState: plan.state.length > 0 }
  const warnings = [
    ...renamedColumns(name, plan.output),
    ...(options.format === 'avro' ? renamedFields(plan.output) : []),
    ...(options.refreshMs === undefined ? [] : await expiringInputs(context, plan)),
    ...(await weakerTopics(context, name, plan))
  ]
  if (replaced === undefined) {
    const starts = (await surveyInputs(context, config, plan.inputs)).map(({ fresh }) => fresh)
    checkTaskCount(statement, starts)
    return { action: 'create', config: { ...config, starts }, plan, topic, warnings }
  }
  const hasOwnTopic = topic?.topicId === replaced.job.config.output.topicId
  const change = await changeOf(context, database, replaced, { config, plan, hasOwnTopic })
  if (change === undefined) return { action: 'nothing', message: unchangedText(replaced) }
  const { source, losses, starts, isWidened } = change
  if (change.dropsWindows) warnings.push(DROPPED_WINDOWS)
  warnings.push(...(await outdatedReaders(context, database, name, plan.output.columns)))
  return {
    action: 'replace',
    config: { ...config, starts },
    plan,
    topic,
    warnings,
    previous: replaced.job,
    source,
    losses,
    isWidened
  }
}

function checkReplacing(
  { name, kind, options, ifExists, namePosition, optionPositions }: CreateStatement,
  previous: QueryConfig
): void {
  const existing = kindText(previous.kind)
  if (ifExists === 'fail')
    throw new SqlError(
      'invalid',
      `The ${existing} ${name} already exists. To change it, use CREATE OR REPLACE.`,
      namePosition
    )
  if (previous.kind !== kind)
    throw new SqlError(
      'invalid',
      `${name} is a ${existing}, and its topic cannot be used for a ${kindText(kind)}. Choose another name.`,
      namePosition
    )
  const tasks = previous.options.tasks ?? 1
  if ((options.tasks ?? 1) !== tasks) {
    const message = `The number of tasks cannot change, because each task has its own offsets. Use WITH (tasks = ${tasks}).`
    throw new SqlError('invalid', message, optionPositions.tasks ?? namePosition)
  }
}

async function planned(
  context: ChildContext,
  database: AppendableDatabase,
  statement: CreateStatement,
  replaced?: Replaced
) {
  const config = replaced?.job.config
  try {
    const tables = await tablesOf(context, database, statement.select, {
      // A statement that cancels a build may read topics that only the served definition has.
      stored: [...(config?.next?.config.tables ?? []), ...(config?.tables ?? [])],
      isRepeated: replaced !== undefined && isSettled(replaced)
    })
    const query = queryTextOf(statement)
    const plan = await planQuery(database, query, tables).catch(async (error: unknown) => {
      throw await withRefreshAdvice(database, error, query, tables)
    })
    if (query.refreshMs === undefined) await tryOut(context, database, plan, statement.kind)
    return { tables: [...tables.values()], plan }
  } catch (error) {
    if (!(error instanceof SqlError) || error.position === undefined) throw error
    throw new SqlError(error.kind, error.message, error.position + statement.selectPosition)
  }
}

/** Runs one step without records, so that a query that could never run fails now and not in the background. */
async function tryOut(
  context: ChildContext,
  database: AppendableDatabase,
  plan: Plan,
  kind: QueryConfig['kind']
): Promise<void> {
  const stepper = new Stepper(context, database, { plan, select: recordsSelect(plan, kind), rowBytesMax: Infinity })
  await stepper.createTables()
  await stepper.run([], -Infinity, () => -Infinity)
  await new StateTables(database, plan.state).changedRows()
}
