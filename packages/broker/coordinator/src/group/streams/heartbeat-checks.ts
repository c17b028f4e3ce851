import type { StreamsGroupHeartbeatRequest } from '@gregor/protocol/messages/streams-group-heartbeat'
import { invalidHeartbeat, MemberEpoch } from '../consumer/heartbeat-checks.ts'
import type { Rejection } from '../consumer/responses.ts'
import type { Tasks } from './assignors/tasks.ts'
import { tasksOfLists } from './task-sets.ts'
import { topologyProblem } from './topology/validate.ts'

/** Validates a request without looking at the group. Returns undefined if it is valid. */
export function checkStreamsHeartbeat(request: StreamsGroupHeartbeatRequest): Rejection | undefined {
  const problem = identityProblem(request) ?? contentProblem(request)
  if (problem !== undefined) return invalidHeartbeat(problem)
  return request.topology === null ? undefined : topologyProblem(request.topology)
}

function identityProblem(request: StreamsGroupHeartbeatRequest): string | undefined {
  const { groupId, memberId, memberEpoch, instanceId, rackId } = request
  if (groupId.trim() === '') return 'the group id is empty: set application.id'
  if (memberId.trim() === '') return 'the member id is empty: the client must generate one'
  if (instanceId?.trim() === '') return 'the instance id is empty: omit it or set a value'
  if (rackId?.trim() === '') return 'the rack id is empty: omit it or set a value'
  if (memberEpoch < MemberEpoch.leavingTemporarily) return `the member epoch is ${memberEpoch}: it must be at least -2`
  if (memberEpoch === MemberEpoch.leavingTemporarily && instanceId === null)
    return 'only a member with an instance id can leave temporarily: leave with member epoch -1'
  return undefined
}

function contentProblem(request: StreamsGroupHeartbeatRequest): string | undefined {
  const lists = [request.activeTasks, request.standbyTasks, request.warmupTasks]
  if (request.memberEpoch !== MemberEpoch.joining) {
    if (request.topology !== null) return 'only a joining member may provide a topology: join with member epoch 0'
    const isPartial = lists.includes(null) && lists.some((list) => list !== null)
    return isPartial ? 'a member must provide all three lists of tasks, or none' : undefined
  }
  if (request.rebalanceTimeoutMs < 0) return 'a joining member must provide its rebalance timeout'
  if (lists.some((list) => list?.length !== 0)) return 'a joining member must provide three empty lists of tasks'
  if (request.topology === null) return 'a joining member must provide its topology'
  return request.topology.epoch < 0 ? 'the topology epoch must not be negative' : undefined
}

/** Returns the tasks that the member says it holds, or null if they are unchanged. */
export const ownedTasks = ({ activeTasks, standbyTasks, warmupTasks }: StreamsGroupHeartbeatRequest): Tasks | null =>
  activeTasks && standbyTasks && warmupTasks && tasksOfLists({ activeTasks, standbyTasks, warmupTasks })
