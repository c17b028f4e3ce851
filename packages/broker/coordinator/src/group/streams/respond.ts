import type { Status } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import { sameTasks } from './assignors/tasks.ts'
import { asksForDescription } from './description.ts'
import { endpointsOf } from './endpoints.ts'
import type { StreamsHeartbeatResult } from './inputs.ts'
import { type StreamsAssignment, TaskState } from './records.ts'
import { BLANK_RESPONSE } from './responses.ts'
import type { MemberTarget } from './target.ts'
import { listsOfRoles } from './task-sets.ts'

/**
 * Status codes for a successful heartbeat response. These conditions are not reported as errors, because most error
 * codes are fatal to the stream thread.
 */
export const StreamsStatus = {
  staleTopology: 0,
  missingSourceTopics: 1,
  incorrectlyPartitionedTopics: 2,
  missingInternalTopics: 3,
  shutdownApplication: 4,
  assignmentDelayed: 5,
  missingClientTags: 6
} as const

/**
 * From this version on, clients send topology descriptions (KIP-1331) and understand the status code for missing client
 * tags (KAFKA-20744).
 */
const DESCRIPTIONS_VERSION = 1
/** The heartbeat interval for a member that is waiting for tasks. */
const WAITING_INTERVAL_MS = 500
const INTERVAL_MS_MIN = 50

interface Progress {
  readonly target: MemberTarget
  readonly current: StreamsAssignment
}

export function heartbeatResult(
  context: GroupContext,
  heartbeat: Heartbeat,
  progress: Progress
): StreamsHeartbeatResult {
  const { memberId, config, checked, isJoin, input } = heartbeat
  const { current } = progress
  const endpoints = endpointsOf(context, heartbeat, current)
  const knowsEndpoints = !isJoin && endpoints.epoch === input.request.endpointInformationEpoch
  const response = {
    ...BLANK_RESPONSE,
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs: intervalMs(heartbeat, progress),
    // A task is handed over based on the progress of its warm-up, so a member with warm-up tasks must report its
    // offsets in every heartbeat.
    taskOffsetIntervalMs:
      current.assigned.warmup.size > 0 ? INTERVAL_MS_MIN : config['streams.task.offset.interval.ms'],
    acceptableRecoveryLag: config['streams.acceptable.recovery.lag'],
    status: statusesOf(context, heartbeat, progress),
    ...(needsTasks(heartbeat, current) && listsOfRoles(current.assigned)),
    topologyDescriptionRequired: input.version >= DESCRIPTIONS_VERSION && asksForDescription(context, heartbeat),
    endpointInformationEpoch: endpoints.epoch,
    partitionsByUserEndpoint: knowsEndpoints ? null : endpoints.partitions
  }
  if (checked.missingTopics.length === 0) return { response }
  return { response, missing: { topics: checked.missingTopics, retryMs: 2 * config['streams.heartbeat.interval.ms'] } }
}

/**
 * The tasks are sent on a join and when they change. They are also sent if the tasks that the member reports differ
 * from its assignment. A client reports its tasks after a failed request, so a difference means that it may have missed
 * a response.
 */
function needsTasks({ group, memberId, isJoin, owned }: Heartbeat, { assigned }: StreamsAssignment): boolean {
  return (
    isJoin ||
    !sameTasks(group.currentOf(memberId).assigned, assigned) ||
    (owned !== null && !sameTasks(owned, assigned))
  )
}

function intervalMs({ config, checked: { problem } }: Heartbeat, { target, current }: Progress): number {
  const usualMs = config['streams.heartbeat.interval.ms']
  // A client fails if its source topics are still missing after two heartbeat intervals, so a shorter interval would
  // make it give up sooner.
  if (problem?.statusCode === StreamsStatus.missingSourceTopics) return usualMs
  const waitingMs = Math.min(usualMs, WAITING_INTERVAL_MS)
  if (target.delay !== undefined)
    return Math.min(waitingMs, Math.max(Math.ceil(target.delay.remainingMs), INTERVAL_MS_MIN))
  const waits = current.state === TaskState.unreleased || problem?.statusCode === StreamsStatus.missingInternalTopics
  return waits ? waitingMs : usualMs
}

/** The list is never null, because null would leave the client's previous statuses in force. */
function statusesOf(context: GroupContext, heartbeat: Heartbeat, { target }: Progress): Status[] {
  const { group, member, checked, config, input } = heartbeat
  const statuses: Status[] = checked.problem === undefined ? [] : [checked.problem]
  const add = (statusCode: number, statusDetail: string): void => void statuses.push({ statusCode, statusDetail })
  const { epoch } = checked.topology
  if (member.topologyEpoch < epoch) {
    const detail = `The member's topology epoch (${member.topologyEpoch}) is behind the group's (${epoch}). Upgrade this instance`
    add(StreamsStatus.staleTopology, detail)
  }
  const { shutdownBy } = context.streamsSoftStateOf(group.groupId)
  if (shutdownBy !== undefined) {
    const detail = `Member ${shutdownBy} had a fatal error and asked the application to shut down. Check its log, and restart once all instances have stopped`
    add(StreamsStatus.shutdownApplication, detail)
  }
  if (target.delay !== undefined)
    add(StreamsStatus.assignmentDelayed, `The next assignment waits for ${target.delay.config}`)
  const tags = config['streams.rack.aware.assignment.tags'].filter((tag) =>
    member.clientTags.every(({ key }) => key !== tag)
  )
  if (tags.length > 0 && input.version >= DESCRIPTIONS_VERSION) {
    const detail = `The member lacks tags that streams.rack.aware.assignment.tags requires. Set ${tags.map((tag) => `client.tag.${tag}`).join(', ')} in the application`
    add(StreamsStatus.missingClientTags, detail)
  }
  return statuses
}
