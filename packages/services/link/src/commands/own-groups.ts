import { type FetchPosition, KafkaError, logPlace, offsetsAt, partitionText, retry } from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import { atCoordinators, commitAsLink, listLocalGroups } from '../state/offsets/local-groups.ts'
import { type GroupOffsets, readOffsets } from '../state/offsets/read-offsets.ts'
import { nameMatcher } from '../state/select-topics.ts'
import { type CommandContext, problemOf } from './context.ts'

/**
 * Prepares the former source cluster's own groups for a link reversal that truncates the logs at `cuts`.
 *
 * A group that the link copies is moved to the log start, and the link later replaces those offsets. Until then,
 * neither the truncation point nor the other cluster's current offsets would be safe. Either could mark input as
 * processed even though its output is not in this cluster, so an early failover would skip that work. Nothing replaces
 * the offsets of the other groups, so those move back only to the truncation point.
 */
export async function prepareOwnGroups(
  context: CommandContext,
  link: Link,
  cuts: readonly FetchPosition[],
  { losesRecords, dryRun = false }: { readonly losesRecords: boolean; readonly dryRun?: boolean | undefined }
): Promise<LinkProblem[]> {
  const { local } = context
  const topics = new Set(cuts.map(({ topic }) => topic))
  const isCopied = nameMatcher(link.groups)
  const query = { isGroupWanted: () => true, isTopicWanted: (topic: string) => topics.has(topic) }
  return retry(local, async () => {
    const [{ groups, failures }, listed] = await Promise.all([
      readOffsets(local.cluster, { ...query, requiresStable: losesRecords }),
      listLocalGroups(context)
    ])
    if (failures.length > 0) throw failures[0]!
    if (!listed.isComplete) throw new KafkaError('a broker did not list its groups')
    const hasMembers = ({ group }: GroupOffsets): boolean => listed.groups.get(group)?.groupState !== 'Empty'
    const all = [...groups.values()]
    // A member may be the session of a consumer that died with this site, so it does not protect its group's offsets.
    const affected = losesRecords ? all.filter((group) => !group.isShareGroup) : []
    const copied = affected.filter(({ group }) => isCopied(group))
    const starts = copied.length === 0 ? [] : await offsetsAt(local.cluster, cuts, logPlace.earliest)
    const toStart = movedBack(copied, starts)
    const toCut = movedBack(
      affected.filter(({ group }) => !isCopied(group)),
      cuts
    )
    if (!dryRun)
      await atCoordinators(context, [...toStart, ...toCut], async (coordinator, group) => {
        await commitAsLink(coordinator, group, 'rewind')
      })
    return [
      ...problemOf(
        idsOf(all.filter((group) => hasMembers(group) && isCopied(group.group))),
        'groups-have-members',
        'these groups still have members in this cluster, so the offsets of the other cluster are not applied until those members have left',
        'Stop their consumers, and wait until their sessions have expired.'
      ),
      ...problemOf(
        idsOf(toStart),
        'groups-rewound',
        "because records are cut, these groups go back to the start of the topics until the other cluster's offsets arrive",
        `Do not start their consumers in this cluster until \`gregor link status ${link.name}\` shows the age of the group offsets.`
      ),
      ...problemOf(
        idsOf(toCut),
        'groups-rewound',
        'the link does not copy these groups, so their offsets are reset to the truncation point',
        'Their consumers resume from the first record that the other cluster accepted.'
      )
    ]
  })
}

const idsOf = (groups: readonly GroupOffsets[]): string[] => groups.map(({ group }) => group).sort()

/** Returns the offsets that are beyond `limits`, each rewound to its partition's limit. */
function movedBack(groups: readonly GroupOffsets[], limits: readonly FetchPosition[]): GroupOffsets[] {
  const limitOf = new Map(limits.map((limit) => [partitionText(limit), limit.offset]))
  return groups.flatMap((group) => {
    const offsets = group.offsets.flatMap((old) => {
      const offset = limitOf.get(partitionText(old)) ?? Infinity
      return old.offset > offset ? { ...old, offset, leaderEpoch: -1, metadata: '' } : []
    })
    return offsets.length === 0 ? [] : { ...group, offsets }
  })
}
