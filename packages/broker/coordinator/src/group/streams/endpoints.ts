import { addressText } from '@gregor/base'
import type { Endpoint, TaskIds, TopicPartition } from '@gregor/protocol/messages/streams-group-heartbeat'
import { namedLists } from '../consumer/assignment.ts'
import { hash53 } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import { taskLists, taskSetOf } from './assignors/tasks.ts'
import type { StreamsAssignment, StreamsMember } from './records.ts'
import type { Endpoints } from './soft-state.ts'
import { partitionsOfTasks } from './task-sets.ts'

const EPOCH_MAX = 2 ** 31 - 1

interface Host {
  readonly userEndpoint: Endpoint
  readonly active: TaskIds[]
  readonly standby: TaskIds[]
}

/** Returns the partitions behind each endpoint for interactive queries, including the changes of this heartbeat. */
export function endpointsOf(context: GroupContext, heartbeat: Heartbeat, current: StreamsAssignment): Endpoints {
  if (heartbeat.records.length > 0) return computeEndpoints(context, heartbeat, current)
  return (context.streamsSoftStateOf(heartbeat.group.groupId).endpoints ??= computeEndpoints(
    context,
    heartbeat,
    current
  ))
}

/** Clients only echo the epoch. It is a hash of the content, so it means the same to every coordinator. */
function computeEndpoints(
  { cluster: { topics } }: GroupContext,
  heartbeat: Heartbeat,
  current: StreamsAssignment
): Endpoints {
  const partitionsOf = (tasks: readonly TaskIds[]): TopicPartition[] =>
    namedLists(topics, partitionsOfTasks(heartbeat.checked.topology, topics, taskSetOf(tasks))).map(
      ({ topicName: topic, partitions }) => ({ topic, partitions })
    )
  const partitions = hostsOf(heartbeat, current).map(({ userEndpoint, active, standby }) => ({
    userEndpoint,
    activePartitions: partitionsOf(active),
    standbyPartitions: partitionsOf(standby)
  }))
  return { epoch: partitions.length === 0 ? 0 : 1 + (hash53(JSON.stringify(partitions)) % EPOCH_MAX), partitions }
}

/** The threads of an instance share an endpoint. Their tasks are merged, because clients keep one entry per endpoint. */
function hostsOf({ group, formerId, member }: Heartbeat, current: StreamsAssignment): Host[] {
  const hosts = new Map<string, Host>()
  const add = ({ userEndpoint }: StreamsMember, { assigned }: StreamsAssignment): void => {
    if (userEndpoint === null) return
    const address = addressText(userEndpoint)
    const host = hosts.get(address) ?? { userEndpoint, active: [], standby: [] }
    host.active.push(...taskLists(assigned.active))
    host.standby.push(...taskLists(assigned.standby))
    hosts.set(address, host)
  }
  for (const [id, other] of group.members.entries()) if (id !== formerId) add(other, group.currentOf(id))
  add(member, current)
  return [...hosts.keys()].sort().map((address) => hosts.get(address)!)
}
