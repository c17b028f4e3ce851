import { countText } from '@gregor/base/format'
import { type ClientContext, logPlace, offsetsAt, partitionText, retry, selectPartitions } from '@gregor/client'
import type { Plan } from '../plan/plan.ts'
import type { InputStart, QueryConfig, QueryOptions } from '../query-config.ts'
import { committedProgress } from '../run/committed-progress.ts'

/**
 * Looks up where each input begins. This happens during the statement, so that `start = 'latest'` includes every record
 * that is written after the statement returns. `continued` is the query that this one replaces in place.
 */
export function inputStarts(
  context: ClientContext,
  plan: Plan,
  options: QueryOptions,
  continued: QueryConfig | undefined
): Promise<InputStart[]> {
  const starts = plan.inputs.map(({ table: { topic }, role }) =>
    retry(context, async (): Promise<InputStart> => {
      const metadata = await context.cluster.topic(topic)
      const { topicId } = metadata
      const earlier = continued?.starts.find((start) => start.topic === topic)
      const isLatest = options.start === 'latest' && role === 'stream' && earlier === undefined
      const places = selectPartitions(topic, metadata)
      const found = await offsetsAt(context.cluster, places, isLatest ? logPlace.latest : logPlace.earliest, {
        readCommitted: true
      })
      const floors = earlier?.topicId === topicId ? earlier.offsets : []
      return {
        topic,
        role,
        topicId,
        offsets: found.map(({ offset }, partition) => Math.max(offset, floors[partition] ?? 0))
      }
    })
  )
  return Promise.all(starts)
}

/** Returns warnings about the input that a query will skip if it resumes from `starts`. */
export async function skippedInput(
  context: ClientContext,
  previous: { readonly groupId: string; readonly config: QueryConfig },
  starts: readonly InputStart[]
): Promise<string[]> {
  const { offsets } = await committedProgress(context, previous)
  return starts.flatMap(({ topic, topicId, offsets: firsts }) => {
    const earlier = previous.config.starts.find((start) => start.topic === topic)
    if (earlier !== undefined && earlier.topicId !== topicId)
      return `Topic ${topic} was recreated. The query reads it from its beginning.`
    const lost = offsets.filter((place) => place.topic === topic && place.offset < (firsts[place.partition] ?? 0))
    return lost.map((place) => {
      const range = `${countText(place.offset)} to ${countText(firsts[place.partition]! - 1)}`
      return `The query skips the offsets ${range} of ${partitionText(place)}, which were deleted before it read them.`
    })
  })
}
