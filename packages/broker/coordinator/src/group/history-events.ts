import type { Now } from '../runtime/core.ts'
import { type Assignment, partitionsIn } from './consumer/assignment.ts'
import type { ClusterView } from './cluster-view.ts'
import { describeReason, type GroupEvent } from './events.ts'
import type { HeldPartition, HistoryEvent } from './history.ts'
import type { GroupsState } from './state.ts'

/** The maximum number of partitions listed in an event. */
const PARTITIONS_MAX = 20

interface EventContext {
  readonly state: GroupsState
  readonly cluster: ClusterView
  readonly now: Now
}

/** Adds an event to the group's history. `held` is the assignment of the member that the event is about. */
export function recordInHistory(context: EventContext, event: GroupEvent, held: Assignment | undefined): void {
  const { history } = context.state
  const { group } = event
  if (event.type === 'group-deleted') {
    history.forget(group)
    return
  }
  const description = describe(event)
  if (description === undefined) return
  const epoch =
    'epoch' in event ? event.epoch : 'generation' in event ? event.generation : epochOf(context.state, group)
  history.note(group, {
    atMs: context.now.wallMs,
    epoch,
    ...description,
    ...(held && heldPartitions(context, group, held))
  })
}

function epochOf({ classicGroups, consumerGroups, shareGroups, streamsGroups }: GroupsState, group: string): number {
  return (
    (consumerGroups.get(group) ?? shareGroups.get(group) ?? streamsGroups.get(group))?.epoch ??
    classicGroups.get(group)?.generation ??
    0
  )
}

type Description = Omit<HistoryEvent, 'atMs' | 'epoch' | 'partitions'>

function describe(event: Exclude<GroupEvent, { readonly type: 'group-deleted' }>): Description | undefined {
  switch (event.type) {
    case 'rebalance-started':
      return { what: 'rebalance', detail: event.reason }
    case 'generation-formed':
      return { what: 'generation', detail: `${members(event)}, led by ${event.leader}, ${event.protocol}` }
    case 'target-assigned':
    case 'share-target-assigned':
    case 'streams-target-assigned':
      return { what: 'assigned', detail: `${members(event)}, ${event.assignor}` }
    case 'became-empty':
      return { what: 'empty', detail: 'no members' }
    case 'group-migrated':
      return { what: 'migrated', detail: `now a ${event.to} group, ${members(event)}` }
    case 'assignment-failed':
      return { what: 'refused', detail: `the assignment could not be stored (error ${event.errorCode})` }
    case 'change-refused':
      return {
        what: 'refused',
        detail: `the last change was rolled back because the log rejected it (error ${event.errorCode})`
      }
    case 'share-states-failed':
      return { what: 'refused', detail: `the share partition state could not be changed: ${event.reason}` }
    case 'streams-not-ready':
      return { what: 'rebalance', detail: `no tasks can be assigned: ${event.reason}`, topics: event.topics }
    case 'topology-changed':
      return { what: 'rebalance', detail: `the topology changed: ${event.reason}`, topics: event.topics }
    case 'offsets-set':
      return { what: 'offsets set', detail: `${event.count} offsets` }
    case 'offsets-removed':
      return { what: 'offsets removed', detail: `${event.count} offsets, ${event.cause}` }
    case 'member-joined':
      return { what: 'joined', detail: `using the ${event.protocol} protocol`, ...identity(event) }
    case 'member-removed':
      return { what: 'left', detail: describeReason(event.cause, event.reason), ...identity(event) }
    case 'assignment-stored':
    case 'standbys-missing':
      return undefined
  }
}

const members = ({ memberCount }: { readonly memberCount: number }): string =>
  memberCount === 1 ? '1 member' : `${memberCount} members`

const identity = ({ member, instance, clientId, clientHost }: Extract<GroupEvent, { readonly member: string }>) => ({
  member,
  instance,
  clientId,
  clientHost
})

function heldPartitions(
  { state, cluster: { topics } }: EventContext,
  group: string,
  held: Assignment
): Pick<HistoryEvent, 'partitions' | 'morePartitions'> {
  const partitions: HeldPartition[] = []
  let more = 0
  for (const [topicId, partition] of partitionsIn(held)) {
    const topic = topics.nameOf(topicId)
    if (topic === undefined) continue
    if (partitions.length === PARTITIONS_MAX) more++
    else
      partitions.push({
        topic,
        partition,
        committedOffset: state.offsets.get({ group, topic, partition })?.offset ?? null
      })
  }
  return { partitions, ...(more > 0 && { morePartitions: more }) }
}
