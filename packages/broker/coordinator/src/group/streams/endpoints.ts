import { addressText } from '@gregor/base'
import type { Endpoint, TopicPartition } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { TopicsView } from '../cluster-view.ts'
import { namedLists, union } from '../consumer/assignment.ts'
import { hash53 } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import type { Tasks, TaskSet } from './assignors/tasks.ts'
import type { StreamsAssignment, StreamsMember } from './records.ts'
import type { CheckedTopology, EndpointEntry, Endpoints } from './soft-state.ts'
import { partitionsOfTasks } from './task-sets.ts'

const EPOCH_MAX = 2 ** 31 - 1

interface Host {
  readonly userEndpoint: Endpoint
  /** The tasks of each thread. */
  readonly assignments: Tasks[]
}

/**
 * Returns the partitions that each interactive query endpoint serves. The result reflects the changes made by this
 * heartbeat.
 */
export function endpointsOf(context: GroupContext, heartbeat: Heartbeat, current: StreamsAssignment): Endpoints {
  if (heartbeat.records.length > 0) return computeEndpoints(context, heartbeat, current)
  return (context.streamsSoftStateOf(heartbeat.group.groupId).endpoints ??= computeEndpoints(
    context,
    heartbeat,
    current
  ))
}

/**
 * The endpoint information epoch is a hash of the endpoints, so every coordinator computes the same value. A hash works
 * because clients only echo the epoch back.
 */
function computeEndpoints(context: GroupContext, heartbeat: Heartbeat, current: StreamsAssignment): Endpoints {
  const { group, checked } = heartbeat
  const soft = context.streamsSoftStateOf(group.groupId)
  const hosts = hostsOf(heartbeat, current)
  const entries = new Map<string, EndpointEntry>()
  for (const address of [...hosts.keys()].sort()) {
    const host = hosts.get(address)!
    const known = soft.endpointEntries.get(address)
    const isCurrent =
      known?.checked === checked &&
      known.assignments.length === host.assignments.length &&
      known.assignments.every((tasks, index) => tasks === host.assignments[index])
    entries.set(address, isCurrent ? known : entryOf(context.cluster.topics, checked, host))
  }
  soft.endpointEntries = entries
  const hashes = Array.from(entries.values(), ({ hash }) => hash)
  return {
    epoch: entries.size === 0 ? 0 : 1 + (hash53(hashes.join()) % EPOCH_MAX),
    partitions: Array.from(entries.values(), ({ partitions }) => partitions)
  }
}

function entryOf(topics: TopicsView, checked: CheckedTopology, { userEndpoint, assignments }: Host): EndpointEntry {
  const partitionsOf = (sets: readonly TaskSet[]): TopicPartition[] => {
    const tasks = sets.reduce((all, own) => union(all, own))
    return namedLists(topics, partitionsOfTasks(checked.topology, topics, tasks)).map(
      ({ topicName: topic, partitions }) => ({ topic, partitions })
    )
  }
  const partitions = {
    userEndpoint,
    activePartitions: partitionsOf(assignments.map(({ active }) => active)),
    // A client runs a warm-up task as a standby, so the task can answer the same queries.
    standbyPartitions: partitionsOf(assignments.flatMap(({ standby, warmup }) => [standby, warmup]))
  }
  return { checked, assignments, partitions, hash: hash53(JSON.stringify(partitions)) }
}

/** The threads of an instance share an endpoint. Their tasks are merged, because clients keep one entry per endpoint. */
function hostsOf({ group, formerId, member }: Heartbeat, current: StreamsAssignment): Map<string, Host> {
  const hosts = new Map<string, Host>()
  const add = ({ userEndpoint }: StreamsMember, { assigned }: StreamsAssignment): void => {
    if (userEndpoint === null) return
    const address = addressText(userEndpoint)
    const host = hosts.get(address) ?? { userEndpoint, assignments: [] }
    host.assignments.push(assigned)
    hosts.set(address, host)
  }
  for (const [id, other] of group.members.entries()) if (id !== formerId) add(other, group.currentOf(id))
  add(member, current)
  return hosts
}
