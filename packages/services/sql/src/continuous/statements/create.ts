import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { askBroker } from '../calls.ts'
import { currentFormat, kindText, type QueryConfig } from '../query-config.ts'
import { configAfter } from '../rebuild/change.ts'
import { LossRefused, lossText } from '../rebuild/loss.ts'
import { awaitBuild } from '../rebuild/request.ts'
import { currentOutput } from '../run/output-checks.ts'
import { decide, type Decision, type Draft } from './decide.ts'
import { createTopics } from './output-topics.ts'
import type { CreateStatement } from './parse.ts'
import { earlierSchemasOf, registeredSchema } from './value-schema.ts'

export interface Done {
  readonly message: string
  readonly warnings?: readonly string[]
}

/** Creates or replaces a query. It returns after the job is stored, and waits a short time for a build. */
export async function createQuery(
  context: ChildContext,
  database: AppendableDatabase,
  statement: CreateStatement
): Promise<Done> {
  const { name, kind } = statement
  const decision = await decide(context, database, statement)
  if (decision.action === 'nothing') return { message: decision.message }
  if (decision.action === 'create') {
    await askBroker(context, 'sql.create', { name, config: await prepared(context, statement, decision) })
    return { message: `Created the ${kindText(kind)} ${name}.`, warnings: decision.warnings }
  }
  // The query changes its own config when a build begins or ends, and the decision is then out of date.
  return (await replace(context, statement, decision)) ?? createQuery(context, database, statement)
}

/** Returns undefined if the job has changed since the decision. */
async function replace(
  context: ChildContext,
  statement: CreateStatement,
  decision: Decision & { readonly action: 'replace' }
): Promise<Done | undefined> {
  const { name, kind, acceptsLoss = false } = statement
  const { previous, source, losses } = decision
  if (losses.length > 0 && !acceptsLoss) throw new LossRefused(kind, losses)
  const build = {
    id: context.newId(),
    source,
    // If the saved state turns out not to suffice, the build must not fall back on a loss that was not reported.
    acceptsLoss: acceptsLoss && source === 'log',
    isRepair: false,
    reason: 'The definition has changed.'
  }
  const next = await prepared(context, statement, decision)
  const keepsRows = source === undefined || source === 'conversion'
  const output = { ...next.output, ...(keepsRows && earlierSchemasOf(previous.config, next.output)) }
  const config = configAfter(previous.config, { ...next, output }, build)
  try {
    await askBroker(context, 'sql.replace', { previous, config })
  } catch (error) {
    const job = (await askBroker(context, 'sql.query', { name }))?.job
    if (job === undefined || job.revision === previous.revision) throw error
    const isStored = [job.config, job.config.next?.config].some((stored) => stored?.build === build.id)
    if (!isStored) return undefined
  }
  const warnings = [...(losses.length > 0 ? [lossText(losses)] : []), ...decision.warnings]
  const subject = `the ${kindText(kind)} ${name}`
  if (source !== undefined && !(await awaitBuild(context, name, build.id))) {
    const meanwhile = kind === 'view' ? 'Its old rows are served until then' : 'It then continues where it was'
    return { message: `Replacing ${subject}. SHOW QUERIES shows when the build ends. ${meanwhile}.`, warnings }
  }
  const rebuilt = source && (await askBroker(context, 'sql.query', { name }))?.job.config.rebuilt
  return {
    message: rebuilt ? `Replaced ${subject}: ${rebuilt}.` : `Replaced ${subject}. It continues where it was.`,
    warnings
  }
}

/** Creates what the query needs before its job is stored: the feature level, the schema and the topics. */
async function prepared(
  context: ChildContext,
  statement: CreateStatement,
  { config, plan, topic: existing, isWidened = false }: Draft & { readonly isWidened?: boolean }
): Promise<QueryConfig> {
  const { name, options } = statement
  await askBroker(context, 'sql.raiseLevel', { level: currentFormat.level })
  const { columns, key } = plan.output
  const schema = await registeredSchema(context, name, options, columns, isWidened)
  const created = await createTopics(context, statement, plan)
  const topic = created.topicId === existing?.topicId ? existing : created
  const place = await currentOutput(context, name, { kind: statement.kind, output: topic })
  return { ...config, acceptedLoss: statement.acceptsLoss, output: { ...topic, ...place, columns, key, ...schema } }
}
