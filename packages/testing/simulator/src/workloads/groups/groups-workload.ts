import type { Workload, WorkloadShape } from '../../types.ts'
import { sumCounts } from '../sum-counts.ts'
import type { WorldOf } from '../world-of.ts'
import { checkOffsets, checkStable } from './group-check.ts'
import { GroupHistory } from './group-history.ts'
import { GroupMember } from './group-member.ts'

const groupId = 'group-0'
const MEMBERS = 3

/** A classic consumer group. Its members join, commit offsets and leave. Some of them are static. */
export function createGroupsWorkload(worldOf: WorldOf, shape: WorkloadShape): Workload {
  const world = worldOf('groups')
  const { random } = world
  const history = new GroupHistory(groupId, shape)
  const sessionTimeoutMs = 1500 + random.int(3000)
  const rebalanceTimeoutMs = 2000 + random.int(3000)
  const topics = shape.topics.map(({ name }) => name)
  const timing = { topics, sessionTimeoutMs, rebalanceTimeoutMs, heartbeatMs: 200 }
  const isStatic = random.int(2) === 0
  const create = (kind: string, activeMember: boolean): GroupMember[] =>
    Array.from({ length: MEMBERS }, (_, index) => {
      const instanceId = isStatic && activeMember && index > 0 ? `${groupId}-instance-${index}` : null
      return new GroupMember(world, history, {
        ...timing,
        name: `${groupId}-${kind}-${index}`,
        instanceId,
        activeMember
      })
    })
  const members = create('member', true)
  // A dead static member can delay the group twice: first in the join phase, and then while the group waits for the
  // member's SyncGroup request until the member's session expires.
  const settleMs = rebalanceTimeoutMs + (isStatic ? sessionTimeoutMs : 0)
  return {
    name: 'groups',
    get idle() {
      return members.every(({ idle }) => idle)
    },
    start: () => members.forEach((member) => member.start()),
    stop: () => members.forEach((member) => member.stop()),
    counts: () => ({ ...sumCounts(members.map(({ counts }) => counts)), staleOffsetReads: history.staleReads }),
    async check() {
      await checkOffsets(world, history)
      await checkStable(world, history, create('newcomer', false), settleMs)
      await checkOffsets(world, history)
    }
  }
}
