import { type ClientContext, endOffsets, retry, selectPartitions, type TopicPartition } from '@gregor/client'
import { SqlError } from '../../sql-error.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { checkpointBefore } from '../run/last-checkpoint.ts'

const SEARCH_MS_MAX = 30_000
const SEARCH_PAUSE_MS = 5

/** A moment between two transactions of a view's query. */
export interface ViewPoint {
  /** Undefined if the query has never committed. */
  readonly checkpoint: Checkpoint | undefined
  /** The end of each partition of the view's topic. It includes the output up to the checkpoint, and no later output. */
  readonly ends: readonly number[]
}

/**
 * A transaction ends in each partition at a slightly different time, so the offsets fit together only if no transaction
 * is open. Each one writes a checkpoint, so none has ended while the end of the state topic stays the same.
 */
export async function viewPoint(context: ClientContext, name: string, stateTopic: string): Promise<ViewPoint> {
  const { cluster, clock } = context
  const state = [{ topic: stateTopic, partition: 0 }]
  const all = [...state, ...selectPartitions(name, await retry(context, () => cluster.topic(name)))]
  const endsOf = async (places: readonly TopicPartition[], readCommitted = false): Promise<number[]> =>
    (await retry(context, () => endOffsets(cluster, places, { readCommitted }))).map(({ offset }) => offset)
  for (const endMs = clock.monotonicMs() + SEARCH_MS_MAX; clock.monotonicMs() < endMs;) {
    context.stopping.throwIfAborted()
    const [end] = await endsOf(state)
    const [written, stable] = await Promise.all([endsOf(all), endsOf(all, true)])
    if (written.every((offset, index) => offset <= stable[index]!) && (await endsOf(state))[0] === end)
      return {
        checkpoint: await checkpointBefore(context, { topic: stateTopic, task: 0 }, end!),
        ends: stable.slice(1)
      }
    await context.pause(SEARCH_PAUSE_MS)
  }
  throw new SqlError(
    'unavailable',
    `Topic ${name} has had an open transaction for ${SEARCH_MS_MAX / 1000} s, so its rows cannot be matched with the input. Try again, or pause the query with \`gregor jobs pause ${name}\`.`
  )
}
