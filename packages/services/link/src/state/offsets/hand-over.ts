import { listText } from '@gregor/base/format'
import { type FetchPosition, KafkaError, partitionText, retry } from '@gregor/client'
import type { HeldOffset, Link, LinkProblem } from '@gregor/metadata'
import type { LinkPorts } from '../../ports.ts'
import type { HandOverOptions } from '../../parts.ts'
import { groupMatcher } from '../select-topics.ts'
import {
  bothOffsets,
  contestedAmong,
  expectsMovedGroups,
  handedOver,
  noOffset,
  readHeldOffsets
} from './held-offsets.ts'
import { atCoordinators, commitAsLink } from './local-groups.ts'
import type { GroupOffsets } from './read-offsets.ts'

const RETRY_MS = 3000
const NAMED_MAX = 100

/**
 * Decides which offsets the groups go on from, just before mirrors become writable at `ends`. It needs no source, and
 * can be repeated. Returns warnings that name the groups which have read those mirrors.
 */
export async function handOverGroups(
  ports: LinkPorts,
  link: Link,
  ends: readonly FetchPosition[],
  { dryRun, isPromotion }: HandOverOptions
): Promise<LinkProblem[]> {
  const endOf = new Map(ends.map((end) => [partitionText(end), end.offset]))
  const isCopied = groupMatcher(link)
  const keepsOwn = isPromotion && expectsMovedGroups(link)
  const [rewound, kept] = [new Set<string>(), new Set<string>()]
  await retry({ ...ports.local, retryTimeoutMs: RETRY_MS }, async () => {
    const { groups, missing } = await readHeldOffsets(ports, () => true)
    const [toSource, toEnd]: [GroupOffsets[], GroupOffsets[]] = [[], []]
    for (const [group, all] of groups) {
      const held = [...all.values()].filter((offset) => endOf.has(partitionText(offset)))
      const changed = isCopied(group) ? handedOver(held, keepsOwn) : []
      const beyond = [...new Map([...held, ...changed].map((one) => [partitionText(one), one]))]
        .filter(([name, { offset }]) => offset > endOf.get(name)!)
        .map(([name, one]) => ({ ...one, ...noOffset, offset: endOf.get(name)! }))
      const describe = (one: HeldOffset): string => `${group} in ${partitionText(one)}`
      for (const one of [...changed, ...beyond]) {
        const { offset, mark } = all.get(partitionText(one))!
        const to = one.offset < 0 ? 'no offset' : one.offset
        if (mark?.isOwn === true || one.offset < offset) rewound.add(`${describe(one)} from ${offset} to ${to}`)
      }
      for (const one of isCopied(group) ? contestedAmong(held) : [])
        if (one.isRead || keepsOwn) kept.add(`${describe(one)} (${bothOffsets(one)})`)
      if (changed.length > 0) toSource.push({ group, isShareGroup: false, offsets: changed })
      if (beyond.length > 0) toEnd.push({ group, isShareGroup: false, offsets: beyond })
    }
    if (!dryRun) {
      await atCoordinators(ports, toSource, async (at, found) => void (await commitAsLink(at, found, 'hand-over')))
      await atCoordinators(ports, toEnd, async (at, found) => void (await commitAsLink(at, found, 'rewind')))
    }
    if (missing.length > 0) throw new KafkaError(missing[0]!, { retriable: true })
  })
  const warnings = [
    {
      names: rewound,
      code: 'groups-rewound',
      message: 'these groups have committed offsets in this cluster that could make them skip records, and go back',
      nextStep: 'If a group had really moved here, set its offsets again with `gregor groups reset-offsets`.'
    },
    {
      names: kept,
      code: 'groups-moved',
      message: "these groups have committed in this cluster, and go on from their own offsets instead of the source's",
      nextStep: 'If that was only a test, stop its consumers, and reset the offsets with `gregor groups reset-offsets`.'
    }
  ]
  return warnings.flatMap(({ names, message, ...rest }) =>
    names.size === 0 ? [] : { ...rest, message: `${message}: ${listText([...names].sort(), NAMED_MAX)}` }
  )
}
