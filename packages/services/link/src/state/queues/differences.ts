import { groupBy } from '@gregor/base'
import { type Cluster, endOffsets, partitionText, unlessFailed } from '@gregor/client'
import { gregorVersion, levelsOf, type MetadataImage } from '@gregor/metadata'
import type { GroupOffsets } from '../offsets/read-offsets.ts'
import { type Problem, someOf } from '../task.ts'

/** A broker that supports this level stores more of a copied state than the start offset. */
const QUEUE_STATE_LEVEL = 7

export interface GroupInTopic {
  readonly group: string
  readonly topic: string
}

/** Returns one difference for each topic, because topics can change sides one by one. */
export const perTopic = (
  found: readonly GroupInTopic[],
  describe: (groups: string, topic: string) => Omit<Problem, 'topic'>
): Problem[] =>
  Array.from(
    groupBy(found, ({ topic }) => topic),
    ([topic, items]) => ({ topic, ...describe(someOf([...new Set(items.map(({ group }) => group))].sort()), topic) })
  )

/** Names the share groups that may have finished records after their start offsets without this cluster knowing. */
export async function uncopiedProgress(
  source: Cluster,
  image: MetadataImage,
  groups: readonly GroupOffsets[]
): Promise<Problem[]> {
  const all = groups.flatMap(({ group, offsets }) => offsets.map((offset) => ({ ...offset, group })))
  const bare = all.filter(({ lag }) => lag !== undefined)
  const places = [...new Map(bare.map((place) => [partitionText(place), place])).values()]
  const found = places.length === 0 ? [] : await unlessFailed(endOffsets(source, places))
  const ends = new Map(found?.map((end) => [partitionText(end), end.offset]))
  // The lag leaves out finished records (KIP-1226), so a lag that reaches back to the start offset rules them out.
  const doubtful = bare.filter((at) => at.offset + Math.max(0, at.lag!) < (ends.get(partitionText(at)) ?? Infinity))
  const isOld = [...image.brokers.values()].some(
    ({ fenced, features }) => !fenced && levelsOf(features, gregorVersion).maxLevel < QUEUE_STATE_LEVEL
  )
  const difference = (cause: string, remedy: string) => (names: string, topic: string) => ({
    code: 'queue-state-not-copied',
    message: `These share groups may run finished messages of ${topic} again, because ${cause}: ${names}.`,
    nextStep: `${remedy} let the workers at the source finish the oldest messages, so that the start offsets reach the end.`
  })
  return [
    ...perTopic(doubtful, difference('the source gives only their start offsets', 'Stop the producers, and')),
    ...perTopic(
      isOld ? all.filter(({ progress }) => progress !== undefined) : [],
      difference('a broker of this cluster can store only their start offsets', 'Complete the upgrade, or')
    )
  ]
}
