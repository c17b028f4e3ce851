import { isDeepStrictEqual } from 'node:util'
import { countText, plural } from '@gregor/base/format'
import { partitionText, unlessFailed } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { askToCompare } from '../compare/calls.ts'
import { checkView, type Computing } from '../compare/check-view.ts'
import { writesText } from '../compare/differences.ts'
import { readView } from '../compare/held-records.ts'
import { narrowed, presentReach, type Reach } from '../compare/reach.ts'
import { kindText, type QueryConfig } from '../query-config.ts'
import { ACCEPT_LOSS, lossText } from '../rebuild/loss.ts'
import type { Answer } from './outcome.ts'
import { decide, type Decision } from './decide.ts'
import type { CreateStatement } from './parse.ts'
import { differenceListing } from './verify.ts'

type Acting = Exclude<Decision, { readonly action: 'nothing' }>

export const DRY_RUN = 'This was a dry run, and nothing was changed.'

/** Says what a CREATE statement would do. */
export async function previewCreate(
  context: ChildContext,
  database: AppendableDatabase,
  computing: Computing,
  statement: CreateStatement
): Promise<Answer> {
  const { name, kind, acceptsLoss } = statement
  const decision = await decide(context, database, statement)
  if (decision.action === 'nothing') return { message: `${decision.message} ${DRY_RUN}` }
  const { action, warnings } = decision
  const losses = action === 'replace' ? decision.losses : []
  const act = `${action} the ${kindText(kind)} ${name}`
  const effect =
    losses.length > 0 && !acceptsLoss
      ? `The statement would be refused. ${lossText(losses)} ${ACCEPT_LOSS} would ${act}`
      : `${losses.length > 0 ? `${lossText(losses)} ` : ''}The statement would ${act}`
  const answer = (rest: string): Answer => ({ message: `${effect}${rest} ${DRY_RUN}`, warnings })
  if (action === 'replace' && (kind === 'stream' || decision.source === undefined))
    return answer(', which would continue where it is.')
  if (kind === 'stream') return answer('.')
  const present = await presentReach(context, decision.plan.inputs)
  const expired = losses.length > 0 ? [] : expiredIn(present, decision)
  if (action === 'replace' && decision.source !== 'log' && expired.length > 0)
    return answer(
      `, and compute its rows from its state, which keeps what it has counted. They cannot be shown, because input has expired. ${lossText(expired)}`
    )
  const checked = await compareDraft(context, computing, name, { decision, present })
  const names = { missing: 'added', changed: 'changed', extra: 'removed', actual: 'before', wanted: 'after' }
  const notes = [
    ...(expired.length > 0 ? [`Input has expired, and would not be counted. ${lossText(expired)}`] : []),
    ...(checked.rejected > 0 ? [`The view would reject ${plural(checked.rejected, 'record')}.`] : []),
    ...(checked.failedRows > 0 ? [`It would lack ${plural(checked.failedRows, 'row')} that cannot be computed.`] : [])
  ]
  return {
    ...answer(`: ${writesText(checked)}.`),
    ...differenceListing(checked, names),
    warnings: [...warnings, ...notes, ...checked.warnings]
  }
}

function expiredIn(present: readonly Reach[], { config }: Acting): string[] {
  return present
    .filter(({ input, facts }) => !(input.role === 'table' && facts.isCompacted) && config.options.start !== 'latest')
    .flatMap(({ ranges }) => ranges.filter(({ start }) => start > 0))
    .map((range) => `The offsets before ${countText(range.start)} of ${partitionText(range)} were deleted.`)
}

async function compareDraft(
  context: ChildContext,
  computing: Computing,
  name: string,
  { decision, present }: { readonly decision: Acting; readonly present: readonly Reach[] }
) {
  const { plan } = decision
  const old = decision.action === 'replace' ? decision.previous.config : undefined
  const hasTopic = old !== undefined && (await unlessFailed(context.cluster.topic(name))) !== undefined
  const point = hasTopic ? await askToCompare(context, 'sql.viewPoint', { name }) : undefined
  const activity = point && (await askToCompare(context, 'sql.viewActivity', { name }))
  // Records that arrive during the dry run would show up as changes that the statement does not cause.
  const checkpoint = activity?.state === 'running' ? point?.checkpoint : undefined
  const config = { ...decision.config, output: outputOf(decision, old) }
  return checkView(context, computing, {
    config,
    plan,
    reach: present.map((reach) => narrowed(reach, config.starts, checkpoint)),
    method: config.options.refreshMs === undefined ? 'plan' : 'select',
    held: point === undefined ? [] : readView(context, name, point.ends),
    purpose: 'write',
    nowMs: context.clock.wallMs(),
    rowBytesMax: Infinity
  })
}

/** A schema that is not registered yet has an id that no stored value has. */
function outputOf({ config, plan, topic }: Acting, old: QueryConfig | undefined): QueryConfig['output'] {
  const { columns, key } = plan.output
  const { format = 'json', partitions = 1 } = config.options
  const keepsSchema = old?.options.format === format && isDeepStrictEqual(old.output.columns, columns)
  const schemaId = keepsSchema ? old.output.schemaId : format === 'json' ? undefined : 0
  return {
    topicId: '',
    partitions: topic?.partitions ?? partitions,
    columns,
    key,
    ...(schemaId !== undefined && { schemaId }),
    ...(format === 'avro' && { isAvro: true })
  }
}
