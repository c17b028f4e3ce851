import { GroupStateName } from '../group/classic/classic-group.ts'
import { GroupCore } from '../group/group-core.ts'
import { groupIds, groupStateOf } from '../group/groups.ts'
import type { GroupRuntime } from '../group/measure.ts'
import type { GroupsState } from '../group/state.ts'
import { consumerPositions, readsWholeTopics, uncommittedPartitions } from './consumer-partitions.ts'
import type { MemberStarts } from './member-starts.ts'
import type { GroupPosition } from './ports.ts'
import { type ShareOffsetPorts, sharePositions } from './share-offsets.ts'

export interface GroupPositions {
  readonly group: string
  /** Returns the positions. For a share group, they are read from the share coordinators. */
  readonly read: () => readonly GroupPosition[] | Promise<readonly GroupPosition[]>
}

type Ports = ShareOffsetPorts & { readonly starts: MemberStarts }

/** Returns the state of each partition of __consumer_offsets that this broker serves. */
export function activeStates(runtime: GroupRuntime): GroupsState[] {
  return [...runtime.shards()].flatMap((shard) =>
    shard.state === 'active' && shard.core instanceof GroupCore ? [shard.core.state] : []
  )
}

/**
 * Returns this coordinator's groups that have offsets or consumers. The groups are sorted by name, with non-empty
 * groups first.
 */
export function positionsOf(runtime: GroupRuntime, ports: Ports): readonly GroupPositions[] {
  const found: (GroupPositions & { readonly hasMembers: boolean })[] = []
  for (const state of activeStates(runtime)) {
    for (const group of groupIds(state)) {
      const hasMembers = groupStateOf(state, group) !== GroupStateName.empty
      if (state.offsets.hasAny(group) || (hasMembers && readsWholeTopics(state, group)))
        found.push({ group, read: () => withStarts(state, ports, group), hasMembers })
    }
    for (const { groupId: group, members, committed } of state.shareGroups) {
      const { initialized } = committed.states
      const read = () => sharePositions(ports, group, initialized)
      if (initialized.size > 0) found.push({ group, read, hasMembers: members.size > 0 })
    }
  }
  return found.sort((left, right) => Number(right.hasMembers) - Number(left.hasMembers) || byName(left, right))
}

/** In a partition without a committed offset, the position is the offset at which the member started. */
async function withStarts(state: GroupsState, { topics, starts }: Ports, group: string): Promise<GroupPosition[]> {
  const positions = consumerPositions(state, topics, group)
  if (positions.every(({ offset }) => offset !== undefined)) return positions
  const started = await starts.of(uncommittedPartitions(state, topics, group))
  const offsets = new Map(started.map(({ topic, partition, offset }) => [`${topic} ${partition}`, offset]))
  return positions.map((at) => ({ ...at, offset: at.offset ?? offsets.get(`${at.topic} ${at.partition}`) }))
}

const byName = (left: GroupPositions, right: GroupPositions): number => (left.group < right.group ? -1 : 1)
