import { fetchAt, logPlace, offsetsAt, retry, selectPartitions, unlessFailed } from '@gregor/client'
import { ErrorCode, isTransactional } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import { SqlError } from '../../sql-error.ts'
import { ask } from '../../tables/calls.ts'
import { askBroker } from '../calls.ts'
import type { QueryConfig } from '../query-config.ts'
import { RebuildNeeded } from './input-errors.ts'

type OutputPlace = Pick<QueryConfig['output'], 'topicId' | 'partitions' | 'logStarts' | 'movedAtMs'>

const SAMPLE_BYTES = 1 << 20

async function placeOf({ cluster }: ChildContext, name: string) {
  const metadata = await cluster.topic(name)
  const starts = await offsetsAt(cluster, selectPartitions(name, metadata), logPlace.earliest)
  return { topicId: metadata.topicId, starts }
}

/** A view writes only changes, so a topic that has lost records would stay incomplete. */
export async function checkViewTopic(context: ChildContext, name: string, output: OutputPlace): Promise<void> {
  const { topicId, starts } = await placeOf(context, name)
  if (topicId !== output.topicId) throw new RebuildNeeded(`Topic ${name} was recreated.`)
  if (starts.some(({ partition, offset }) => offset > (output.logStarts?.[partition] ?? 0)))
    throw new RebuildNeeded(`Records were deleted from ${name}.`)
  if (await hasMovedAlone(context, name, output)) throw new RebuildNeeded(movedText(name))
}

/** A stream cannot find out which of its results the topic has now, so a user must decide to go on. */
export async function checkStreamTopic(context: ChildContext, name: string, output: OutputPlace): Promise<void> {
  if (!(await hasMovedAlone(context, name, output))) return
  const advice = "To continue at the query's position, run its statement again with CREATE OR REPLACE."
  throw new SqlError('invalid', `${movedText(name)} It may lack results, or get them twice. ${advice}`)
}

const movedText = (name: string): string => `Topic ${name} has changed sides in a link without the query's state.`

async function hasMovedAlone(context: ChildContext, name: string, { movedAtMs }: OutputPlace): Promise<boolean> {
  const move = await askBroker(context, 'sql.outputMove', { name })
  return move !== null && !move.hasState && move.atMs !== movedAtMs
}

/** Whether the query is a view whose rows have to be written again. */
export async function lacksRows(context: ChildContext, name: string, { kind, output }: QueryConfig): Promise<boolean> {
  try {
    if (kind === 'view') await retry(context, () => checkViewTopic(context, name, output))
    return false
  } catch (error) {
    if (error instanceof RebuildNeeded) return true
    throw error
  }
}

/** Returns the fields of a query's `output` for its topic as it is now. Throws if the topic now serves another purpose. */
export async function currentOutput(
  context: ChildContext,
  name: string,
  { kind, output }: { readonly kind: QueryConfig['kind']; readonly output: OutputPlace }
): Promise<Partial<OutputPlace>> {
  const move = await askBroker(context, 'sql.outputMove', { name })
  const moved = move && { movedAtMs: move.atMs }
  if (kind === 'stream') return { ...moved }
  const { topicId, starts } = await retry(context, () => placeOf(context, name))
  const logStarts = starts.map(({ offset }) => offset)
  if (topicId === output.topicId) return { logStarts, ...moved }
  const refuse = (problem: string): SqlError =>
    new SqlError('invalid', `The new topic ${problem}. Delete it, and run the view's statement with CREATE OR REPLACE.`)
  if (!(await ask(context, 'sql.topic', { topic: name })).isCompacted) throw refuse('is not compacted')
  for (const start of starts) {
    const { records } = await retry(context, () => fetchAt(context.cluster, start, { bytesMax: SAMPLE_BYTES }))
    // The view itself may have written to the new topic before it noticed, but only in transactions.
    if (records.batches.some(({ attributes }) => !isTransactional(attributes))) throw refuse('has other records')
  }
  return { topicId, partitions: starts.length, logStarts, ...moved }
}

/** To a producer, a deleted topic just looks like a partition without a leader, so check the metadata. */
export async function deletedOutput({ cluster }: ChildContext, topics: string[]): Promise<SqlError | undefined> {
  const metadata = await unlessFailed(cluster.metadata(topics))
  const deleted = metadata?.topics.find(({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const advice = 'Drop the query, or run its statement again with CREATE OR REPLACE.'
  return deleted && new SqlError('not-found', `The query cannot write to ${deleted.name}, which was deleted. ${advice}`)
}
