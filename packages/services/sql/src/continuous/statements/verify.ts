import { countText, plural } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import type { Verdict } from '../../response-lines.ts'
import { SqlError } from '../../sql-error.ts'
import { askBroker, type StoredQuery } from '../calls.ts'
import { askToCompare } from '../compare/calls.ts'
import type { Computing } from '../compare/check-view.ts'
import { differenceCount, type Differences } from '../compare/differences.ts'
import { type Verified, verifyView } from '../compare/verify.ts'
import { LossRefused } from '../rebuild/loss.ts'
import { awaitBuild, requestRebuild } from '../rebuild/request.ts'
import type { Answer } from './outcome.ts'
import type { VerifyStatement } from './parse.ts'

/** The share of the statement's time limit during which it waits for a repair. */
const WAIT_SHARE = 0.5

/** Lists some of the rows that differ. `names` has a word for each kind of difference, and the heads of both values. */
export function differenceListing(
  { examples, rows, missing, changed, extra }: Differences,
  names: Readonly<Record<'missing' | 'changed' | 'extra' | 'wanted' | 'actual', string>>
): Pick<Answer, 'columns' | 'rows' | 'differences'> {
  const differences = { rows, missing, changed, extra }
  if (examples.length === 0) return { differences }
  const heads = ['difference', 'partition', 'key', names.actual, names.wanted]
  return {
    columns: heads.map((name) => ({ name, type: name === 'partition' ? 'INTEGER' : 'VARCHAR' })),
    rows: examples.map(({ kind, partition, key, actual, wanted }) => [names[kind], partition, key, actual, wanted]),
    differences
  }
}

/** Runs `VERIFY name [REPAIR [ACCEPT LOSS]]`. */
export async function verifyStatement(
  context: ChildContext,
  database: Database,
  computing: Computing,
  statement: VerifyStatement
): Promise<Answer> {
  const { name, repairs } = statement
  const startMs = context.clock.monotonicMs()
  if (repairs) await askToCompare(context, 'sql.checkChange', { name })
  const verified = await verifyView(context, database, computing, name)
  const names = { missing: 'missing', changed: 'changed', extra: 'extra', actual: 'view', wanted: 'select' }
  const [verdict, finding] = findingOf(name, verified)
  const answer = {
    ...differenceListing(verified, names),
    warnings: [...verified.warnings, ...trimmedWarnings(name, verified)],
    rejectedRecords: verified.rejected
  }
  // The rows of a trimmed table may be in the state, although no row of the result shows them yet.
  if (verdict === 'equal' && !(repairs && verified.trimmed !== undefined))
    return { ...answer, verdict, message: `${finding}${repairs ? ' Nothing was written.' : ''}` }
  if (!repairs) {
    const advice = verdict === 'different' ? ` ${adviceFor(verified.job)}` : ''
    return { ...answer, verdict, message: finding + advice }
  }
  const repair = await repaired(context, database, verified, { ...statement, startMs })
  const { warnings } = repair.verdict === undefined ? answer : verified
  return { ...answer, warnings, verdict: repair.verdict ?? verdict, message: `${finding} ${repair.message}` }
}

const trimmedWarnings = (name: string, { trimmed }: Verified): string[] =>
  trimmed === undefined
    ? []
    : [
        `Records were deleted from the table ${trimmed}, and the view still uses their rows. To remove them, run \`gregor sql verify ${name} --repair\`, with --accept-loss if other input has expired.`
      ]

/** A build writes the rows that differ, unless it only converts the state. */
function adviceFor({ name, target, config: { next } }: StoredQuery): string {
  if (next === undefined || next.source === 'conversion')
    return `To correct it, run \`gregor sql verify ${name} --repair\`.`
  const build = next.isRepair ? 'A repair' : 'A new definition, which will replace these rows,'
  return target === 'running'
    ? `${build} is already being built. SHOW QUERIES shows its state.`
    : `${build} will be built when the query is resumed with \`gregor jobs resume ${name}\`.`
}

function countsText({ rows, missing, changed, extra }: Differences): string {
  const parts = [
    missing > 0 && `lacks ${plural(missing, 'row')}`,
    changed > 0 && `has other values in ${plural(changed, 'row')}`,
    extra > 0 && `has ${plural(extra, 'row')} that the SELECT does not return`
  ].filter((text) => text !== false)
  return `The SELECT returns ${plural(rows, 'row')}. The view ${new Intl.ListFormat('en').format(parts)}.`
}

function findingOf(name: string, verified: Verified): [Verdict, string] {
  const { rows, foreign, doubts, rejected, failedRows } = verified
  if (differenceCount(verified) === 0) {
    const input =
      rejected > 0 ? ` over the records that it accepted, without ${countText(rejected)} that it rejected` : ''
    const failed = failedRows > 0 ? `, except for ${plural(failedRows, 'row')} that cannot be computed or written` : ''
    return ['equal', `The view ${name} equals its SELECT${input}${failed}: ${plural(rows, 'row')} checked.`]
  }
  const counts = countsText(verified)
  const others = foreign > 0 ? ` Another producer wrote ${countText(foreign)} of these differences.` : ''
  if (doubts.length === 0 || foreign > 0)
    return ['different', [`The view ${name} differs from its SELECT. ${counts}${others}`, ...doubts].join(' ')]
  return ['unconfirmed', `The view ${name} cannot be confirmed. ${counts} ${doubts.join(' ')}`]
}

/** Returns no verdict if nothing was changed. */
async function repaired(
  context: ChildContext,
  database: Database,
  { job, foreign }: Verified,
  { name, acceptsLoss, startMs }: VerifyStatement & { readonly startMs: number }
): Promise<{ readonly verdict?: Verdict; readonly message: string }> {
  const request = (flags: { fromLog: boolean; rewritesRows?: boolean }): Promise<string | undefined> =>
    requestRebuild(context, database, job, { reason: 'The view is being repaired.', acceptsLoss, ...flags }).catch(
      (error: unknown) => (error instanceof LossRefused ? undefined : Promise.reject(error))
    )
  const fromLog = await request({ fromLog: true })
  // The state still has the totals of expired input, so it can restore what another producer has overwritten.
  const id = fromLog ?? (foreign > 0 ? await request({ fromLog: false, rewritesRows: true }) : undefined)
  if (id === undefined)
    return {
      message: `Nothing was written, because a repair would lose what the view has counted from expired input. To accept that, run \`gregor sql verify ${name} --repair --accept-loss\`.`
    }
  if (job.target !== 'running')
    return {
      verdict: 'repairing',
      message: `It will be repaired when it is resumed with \`gregor jobs resume ${name}\`.`
    }
  const { statementMsMax } = await askBroker(context, 'sql.timeLimits', null)
  while (!(await awaitBuild(context, name, id))) {
    if (context.stopping.aborted) throw new SqlError('unavailable', 'The statement was stopped.')
    if (context.clock.monotonicMs() - startMs > statementMsMax * WAIT_SHARE)
      return { verdict: 'repairing', message: 'The repair continues in the background. SHOW QUERIES shows its state.' }
  }
  const source =
    fromLog === undefined
      ? 'Its rows were restored from its state, which could not be checked'
      : 'It was computed again'
  const written = (await askBroker(context, 'sql.query', { name }))?.job.config.rebuilt
  return { verdict: 'repaired', message: `${source}: ${written}.` }
}
