import { GroupStateName } from '../group/classic/classic-group.ts'
import { GroupCore } from '../group/group-core.ts'
import { groupStateOf } from '../group/groups.ts'
import type { GroupRuntime } from '../group/measure.ts'
import type { CommittedPosition } from './ports.ts'
import { type ShareOffsetPorts, sharePositions } from './share-offsets.ts'

export interface GroupPositions {
  readonly group: string
  /** Returns the positions. For a share group, they are read from the share coordinators. */
  readonly read: () => readonly CommittedPosition[] | Promise<readonly CommittedPosition[]>
}

/** Returns this coordinator's groups that have offsets. Non-empty groups come first, and ties are broken by name. */
export function positionsOf(runtime: GroupRuntime, ports: ShareOffsetPorts): readonly GroupPositions[] {
  const found: (GroupPositions & { readonly hasMembers: boolean })[] = []
  for (const shard of runtime.shards()) {
    if (shard.state !== 'active' || !(shard.core instanceof GroupCore)) continue
    const { state } = shard.core
    for (const group of state.offsets.groupIds()) {
      const committed = Array.from(state.offsets.committedTopics(group), ([topic, offsets]) =>
        offsets.map(([partition, { offset }]) => ({ topic, partition, offset }))
      ).flat()
      const hasMembers = groupStateOf(state, group) !== GroupStateName.empty
      if (committed.length > 0) found.push({ group, read: () => committed, hasMembers })
    }
    for (const { groupId: group, members, committed } of state.shareGroups) {
      const { initialized } = committed.states
      const read = () => sharePositions(ports, group, initialized)
      if (initialized.size > 0) found.push({ group, read, hasMembers: members.size > 0 })
    }
  }
  return found.sort((left, right) => Number(right.hasMembers) - Number(left.hasMembers) || byName(left, right))
}

const byName = (left: GroupPositions, right: GroupPositions): number => (left.group < right.group ? -1 : 1)
