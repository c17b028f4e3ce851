import { partitionText } from '@gregor/client'
import { type Problem, someOf } from '../task.ts'
import type { GroupOffsets } from './read-offsets.ts'
import type { Progress } from './readings.ts'

export interface Shortfall {
  /** The offsets to store, so that no group is left to `auto.offset.reset`. */
  readonly starts: GroupOffsets[]
  /** The groups that would start at the beginning of a partition that they have read at the source. */
  readonly atStart: string[]
  /** The groups that are behind their offsets at the source, including those in `atStart`. */
  readonly behind: string[]
}

/**
 * Compares the source's offsets, which cannot be applied yet, with this cluster's. A consumer with no offset, or with
 * one below the log start offset, would by default jump to the end of the log.
 */
export function shortfallOf(
  source: Iterable<GroupOffsets>,
  local: ReadonlyMap<string, GroupOffsets>,
  { mirrors, reports }: Pick<Progress, 'mirrors' | 'reports'>
): Shortfall {
  const shortfall: Shortfall = { starts: [], atStart: [], behind: [] }
  for (const { group, isShareGroup, offsets } of source) {
    const here = new Map(local.get(group)?.offsets.map((one) => [partitionText(one), one.offset]))
    const starts: GroupOffsets['offsets'][number][] = []
    let [isAtStart, isBehind] = [false, false]
    for (const { topic, partition, offset: wanted } of offsets) {
      const name = partitionText({ topic, partition })
      const startOffset = reports.get(name)?.startOffset
      if (startOffset === undefined || (mirrors.get(topic)?.mirror.state ?? 'stopped') === 'stopped') continue
      const offset = Math.min(startOffset, wanted)
      const current = here.get(name) ?? -1
      if (current < offset) starts.push({ topic, partition, offset, leaderEpoch: -1, metadata: '' })
      isAtStart ||= current <= offset && offset < wanted
      isBehind ||= Math.max(current, offset) < wanted
    }
    if (starts.length > 0) shortfall.starts.push({ group, isShareGroup, offsets: starts })
    if (isAtStart) shortfall.atStart.push(group)
    if (isBehind) shortfall.behind.push(group)
  }
  return shortfall
}

export const repeatedWork = (groups: readonly string[], delay: string): Problem => ({
  code: 'offsets-behind',
  message: `These groups would repeat work that they have done at the source: ${someOf(groups.toSorted())}. Their offsets cannot be applied yet, because ${delay}.`,
  nextStep: 'Wait until the mirrors have caught up. The groups skip no record in the meantime.'
})
