import { groupBy } from '@gregor/base'
import { count, duration } from '@gregor/base/format'
import { ifAllowed, partitionText } from '@gregor/client'
import { ConflictError } from '../errors.ts'
import type { Session } from '../session.ts'
import { thresholdOf } from '../health/conditions.ts'
import { type Finding, problem, remark, some } from '../health/finding.ts'
import { membersAt, describeShareOffsets, type SharePartitionLag } from '../groups/describe-share.ts'
import { isBehind, totalLag } from '../groups/lag.ts'
import { shareOffsets } from '../groups/share-offsets.ts'
import { type GroupState, groupState } from '../groups/state.ts'
import { deadLetterFault } from '../queues/dead-letter-topic.ts'
import {
  deadLetterTopicIn,
  isolationKey,
  offsetResetKey,
  queueArguments,
  retentionMsOf,
  settingsOf
} from '../queues/queue.ts'
import { requireShareGroups } from '../queues/share-level.ts'
import { stateFaults } from '../queues/state-faults.ts'
import { type GroupReports, leaderReports, type ReportQuestion } from './share-reports.ts'
import { partitionFindings } from './share-sentences.ts'

/** A share group's state, as reported by the brokers. Data that the user may not read is undefined or omitted. */
export interface QueueFacts {
  readonly state: GroupState
  readonly partitions: readonly SharePartitionLag[]
  readonly reports: GroupReports
  /** The value of share.auto.offset.reset. */
  readonly offsetReset: string | undefined
  /** The reasons why the group's state cannot be stored or read. */
  readonly stateFaults: readonly Finding[]
  readonly deadLetterTopic: string | undefined
  readonly deadLetterFault: Finding | undefined
  /** The retention of each topic that has lag and uses time-based retention. */
  readonly retentionMs: ReadonlyMap<string, number>
}

/** Throws if the share group does not exist. */
export async function queueFacts(session: Session, question: ReportQuestion): Promise<QueueFacts> {
  const { cluster, pause } = session
  const { group, topic, partition } = question
  await requireShareGroups(cluster)
  const coordinator = await cluster.coordinator(group, pause)
  const state = await groupState(coordinator, group)
  if (state.type !== 'share')
    throw new ConflictError(
      `group ${group} is a ${state.type === 'streams' ? 'streams' : 'consumer'} group, not a queue; use \`gregor groups describe ${group}\` instead`
    )
  const offsets = (await shareOffsets(coordinator, group)).filter(
    (at) => topic === undefined || (at.topic === topic && at.partition === partition)
  )
  const partitions = await describeShareOffsets(session, offsets)
  const settings = await ifAllowed(settingsOf(cluster, { kind: 'group', name: group }))
  const deadLetterTopic = settings && deadLetterTopicIn(settings)
  return {
    state,
    partitions,
    offsetReset: settings?.get(offsetResetKey)?.value ?? undefined,
    stateFaults: await stateFaults(cluster, group, offsets),
    deadLetterTopic,
    deadLetterFault:
      deadLetterTopic === undefined ? undefined : await ifAllowed(deadLetterFault(cluster, group, deadLetterTopic)),
    retentionMs: await retentionOf(session, partitions),
    reports: await leaderReports(session, question)
  }
}

async function retentionOf(
  { cluster }: Session,
  partitions: readonly SharePartitionLag[]
): Promise<Map<string, number>> {
  const found = new Map<string, number>()
  for (const name of new Set(partitions.filter(isBehind).map(({ topic }) => topic))) {
    const ms = await retentionMsOf(cluster, name)
    if (ms < Infinity) found.set(name, ms)
  }
  return found
}

export function queueFindings(facts: QueueFacts): Finding[] {
  return [
    ...(facts.deadLetterFault === undefined ? [] : [facts.deadLetterFault]),
    ...retentionFindings(facts),
    ...isolationFindings(facts),
    ...deliveryFindings(facts)
  ]
}

/** Explains why messages are not delivered. If the group's state is unavailable, only that cause is reported. */
export function deliveryFindings(facts: QueueFacts): Finding[] {
  if (facts.stateFaults.length > 0) return [...facts.stateFaults]
  return [...leaderFindings(facts), ...facts.reports.partitions.flatMap(partitionFindings), ...workerFindings(facts)]
}

function leaderFindings({ state, partitions }: QueueFacts): Finding[] {
  const names = partitions.filter(({ endOffset }) => endOffset === null).map(partitionText)
  if (names.length === 0) return []
  const what = `group ${state.id} cannot deliver the messages in ${some(names)}: no leader is responding`
  return [problem(what, `run \`gregor why ${names[0]}\` to see which broker is needed`)]
}

export function retentionFindings({ state, partitions, retentionMs }: QueueFacts): Finding[] {
  return [...groupBy(partitions.filter(isBehind), ({ topic }) => topic)].flatMap(([topic, own]) => {
    const ageMs = 1000 * Math.max(...own.map(({ lagSeconds }) => lagSeconds ?? 0))
    const keptMs = retentionMs.get(topic) ?? Infinity
    if (ageMs < thresholdOf('queue-expires') * keptMs) return []
    return problem(
      `group ${state.id} may lose records of ${topic}: the oldest unfinished record is ${duration(ageMs)} old, and the topic keeps records for ${duration(keptMs)}`,
      `add workers, or increase retention with \`gregor configs set topic ${topic} retention.ms=…\``
    )
  })
}

export function isolationFindings({ state: { id }, reports }: QueueFacts): Finding[] {
  const topics = new Set(reports.partitions.filter((report) => report.needsIsolationLevel).map(({ topic }) => topic))
  if (topics.size === 0) return []
  return [
    remark(
      `group ${id} also receives the messages of aborted transactions: it has received transactional records of ${some([...topics])}, and has no ${isolationKey}`,
      `skip those messages with \`gregor configs set group ${id} ${isolationKey}=read_committed\`, or set read_uncommitted to keep receiving them`
    )
  ]
}

function workerFindings({ state: { id, members }, partitions, reports }: QueueFacts): Finding[] {
  // Members that fetch on behalf of HTTP workers have no assignment.
  const fetched = new Set(
    reports.partitions.filter(({ sessions }) => members.length > 0 && sessions > 0).map(partitionText)
  )
  const unserved = partitions.filter(
    (at) => isBehind(at) && membersAt(members, at).length === 0 && !fetched.has(partitionText(at))
  )
  if (unserved.length === 0) return []
  const topics = [...new Set(unserved.map(({ topic }) => topic))]
  const where = members.length === 0 ? '' : ` in ${some(unserved.map(partitionText))}`
  const command = `gregor queue work ${queueArguments({ group: id, topics })} -- COMMAND`
  const what = `group ${id} has no worker for ${count(totalLag(unserved), 'record')}${where}`
  return [remark(what, `start a worker, for example with \`${command}\``)]
}
