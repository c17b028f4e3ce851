import { type ClientContext, endOffsets, partitionText, unlessFailed } from '@gregor/client'
import type { GroupOffsets } from '../offsets/read-offsets.ts'
import { forEachConcurrently } from '../task.ts'
import { findDrained } from './requests.ts'

/**
 * Kafka stores a start offset before it moves it past the acknowledged records, so that of a drained queue stays behind.
 * A lag of zero shows that all records are finished, but not up to which offset. This therefore reads the ends, and moves
 * the start offsets there if the lag is still zero afterwards. If a request fails, they stay, which skips no message.
 */
export async function withDrainedAtEnd(
  source: ClientContext,
  groups: ReadonlyMap<string, GroupOffsets>
): Promise<ReadonlyMap<string, GroupOffsets>> {
  const idle = [...groups.values()].flatMap(({ offsets }) => offsets.filter(({ lag }) => lag === 0))
  if (idle.length === 0) return groups
  const places = [...new Map(idle.map((place) => [partitionText(place), place])).values()]
  const found = await unlessFailed(endOffsets(source.cluster, places, { readCommitted: true }))
  const ends = new Map(found?.map((end) => [partitionText(end), end.offset]))
  const moved = new Map(groups)
  await forEachConcurrently(groups.values(), async (one) => {
    const behind = one.offsets.filter((at) => at.lag === 0 && at.offset < (ends.get(partitionText(at)) ?? 0))
    if (behind.length === 0) return
    const drained = await unlessFailed(findDrained(source, one.group, behind))
    const offsets = one.offsets.map((at) =>
      drained?.has(partitionText(at)) === true ? { ...at, offset: ends.get(partitionText(at))! } : at
    )
    moved.set(one.group, { ...one, offsets })
  })
  return moved
}
