import { chunksOf, groupBy } from '@gregor/base'
import { atBrokers, checked, partitionText } from '@gregor/client'
import { copyOf, type HeldOffset, type Link, linkMemberId, type MarkedOffset, NO_OFFSET } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import type { LinkPorts } from '../../ports.ts'
import { isShareGroup, listGroupsAt } from './read-offsets.ts'

/** One group's offsets in this cluster, keyed by `partitionText`. */
type HeldOffsets = Map<string, HeldOffset>

export interface HeldGroups {
  readonly groups: Map<string, HeldOffsets>
  /** The groups whose coordinator runs release 0.3.0, which does not tell who owns an offset. */
  readonly unmarked: ReadonlySet<string>
  /** The errors of the brokers whose groups are missing. */
  readonly missing: readonly string[]
}

const GROUPS_PER_REQUEST = 500

/** Reads the offsets of this cluster's groups, with their owners. Share groups are left out. */
export async function readHeldOffsets(
  { local: { cluster } }: Pick<LinkPorts, 'local'>,
  isGroupWanted: (group: string) => boolean
): Promise<HeldGroups> {
  const unmarked = new Set<string>()
  await cluster.refresh()
  const { found, missing } = await atBrokers(cluster, async (id) => {
    const broker = await cluster.broker(id)
    const listed = (await listGroupsAt(broker)).filter((group) => !isShareGroup(group) && isGroupWanted(group.groupId))
    const held: [string, HeldOffsets][] = []
    for (const chunk of chunksOf(listed, GROUPS_PER_REQUEST)) {
      const groups = chunk.map(({ groupId }) => ({ groupId, memberId: linkMemberId('copy'), topics: null }))
      const response = await broker.request(OffsetFetchApi, { groups }, { min: 9, max: 9 })
      for (const { groupId, errorCode, heldOffsets } of response.groups) {
        if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) checked(errorCode, `the offsets of group ${groupId}`)
        if (heldOffsets === null) unmarked.add(groupId)
        const offsets = JSON.parse(heldOffsets?.toString() ?? '[]') as HeldOffset[]
        held.push([groupId, new Map(offsets.map((offset) => [partitionText(offset), offset]))])
      }
    }
    return held
  })
  return { groups: new Map(found), unmarked, missing }
}

export const noOffset: MarkedOffset = { offset: NO_OFFSET, leaderEpoch: -1, metadata: '' }

export const bothOffsets = ({ offset, mark }: HeldOffset): string =>
  `${offset} here, ${mark!.offset < 0 ? 'none' : mark!.offset} at the source`

/** Returns the offsets that were committed here last, and differ from those of a group that the source has too. */
export function contestedAmong(offsets: Iterable<HeldOffset>): HeldOffset[] {
  return [...groupBy([...offsets], ({ topic }) => topic).values()]
    .filter((ofTopic) => ofTopic.some(({ mark }) => mark !== undefined && mark.offset >= 0))
    .flat()
    .filter(({ offset, mark }) => mark?.isOwn === true && mark.offset >= NO_OFFSET && offset !== mark.offset)
}

/**
 * A test and a consumer that has moved look the same once their members have left. Clients move before the promotion
 * only if the link forwards writes, so such a link takes every commit here for a real one.
 */
export const expectsMovedGroups = ({ forwardsWrites }: Link): boolean => forwardsWrites

/**
 * Returns the offsets that must change before their mirrors become writable. Unless `keepsOwn`, a group without members
 * gets the lower offset, which is safe after a test too.
 */
export function handedOver(offsets: readonly HeldOffset[], keepsOwn: boolean): HeldOffset[] {
  const waiting = offsets.filter(({ offset, mark }) => mark?.isOwn === false && offset !== mark.offset)
  const ahead = contestedAmong(keepsOwn ? [] : offsets).filter(
    ({ offset, mark, isRead }) => !isRead && offset > mark!.offset
  )
  return [...waiting, ...ahead].map((held) => ({ ...held, ...(copyOf({ ...noOffset, ...held.mark }) ?? noOffset) }))
}
