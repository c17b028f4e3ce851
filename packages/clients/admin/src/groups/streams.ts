import { addressText, groupBy, ZERO_TOPIC_ID } from '@gregor/base'
import { checked, type Connection, partitionText } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import {
  type DescribedGroup,
  type Member,
  StreamsGroupDescribeApi,
  type Subtopology
} from '@gregor/protocol/messages/streams-group-describe'
import * as s from '../schema.ts'
import { type PartitionLag, totalLag } from './lag.ts'
import { inputTopicsOf, streamsSubscription } from './subscriptions.ts'

const taskFields = {
  partition: s.integer(),
  active: s.nullable(s.string('The member that runs the task.')),
  standbys: s.array(s.string(), "The members that keep a copy of the task's state."),
  warmups: s.array(s.string(), "The members that are restoring the task's state before they take it over.")
}

const subtopologyFields = {
  id: s.string(),
  inputTopics: s.array(s.string(), 'The source topics and the repartition topics that the subtopology reads.'),
  repartitionSinkTopics: s.array(s.string()),
  changelogTopics: s.array(s.string(), 'Empty if the subtopology has no state to restore.')
}

const streamsFields = {
  processes: s.array(s.object({ id: s.string(), endpoint: s.nullable(s.string()), members: s.array(s.string()) })),
  notReadyReason: s.nullable(s.string('Null if the group is ready. Always null if the cluster runs Apache Kafka.')),
  missingSourceTopics: s.array(s.string()),
  missingInternalTopics: s.array(s.string())
}

const taskWithLag = s.object({
  ...taskFields,
  lag: s.nullable(s.integer("The lag in the task's input partitions. Null if the lag of any of them is unknown.")),
  lagSeconds: s.nullable(s.integer()),
  isUpperBound: s.boolean('The position in one of the input partitions is unknown, so the lag may be too large.')
})

export const streamsWithLag = s.object({
  subtopologies: s.array(s.object({ ...subtopologyFields, tasks: s.array(taskWithLag) })),
  ...streamsFields
})

export type StreamsWithLag = s.Infer<typeof streamsWithLag>

/** The topology and the tasks of a streams group (KIP-1071). */
export interface Streams extends s.ObjectOf<typeof streamsFields> {
  readonly subtopologies: readonly (s.ObjectOf<typeof subtopologyFields> & {
    readonly tasks: readonly s.ObjectOf<typeof taskFields>[]
  })[]
}

/** Returns undefined if there is no streams group with this id, or if the cluster does not serve streams groups. */
export async function describeStreamsGroup(
  coordinator: Connection,
  id: string,
  includeTopologyDescription = false
): Promise<DescribedGroup | undefined> {
  const served = coordinator.served.get(StreamsGroupDescribeApi.key)
  if (served === undefined) return undefined
  const { groups } = await coordinator.request(StreamsGroupDescribeApi, {
    groupIds: [id],
    includeAuthorizedOperations: false,
    includeTopologyDescription: includeTopologyDescription && served.max >= 1
  })
  const { errorCode = ErrorCode.GROUP_ID_NOT_FOUND, errorMessage } = groups[0] ?? {}
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND || errorCode === ErrorCode.UNSUPPORTED_VERSION) return undefined
  checked(errorCode, `group ${id}`, errorMessage)
  return groups[0]
}

export async function findStreamsGroup(coordinator: Connection, id: string) {
  const group = await describeStreamsGroup(coordinator, id)
  if (group === undefined) return undefined
  const subtopologies = group.topology?.subtopologies ?? []
  const counts = await partitionCounts(coordinator, subtopologies)
  const missing = (topics: readonly string[]) => [...new Set(topics)].filter((topic) => !counts.has(topic))
  return {
    id,
    state: group.groupState,
    type: 'streams' as const,
    protocol: group.assignorName ?? '',
    subscription: streamsSubscription(group),
    members: group.members.map((member) => ({
      id: member.memberId,
      clientId: member.clientId,
      host: member.clientHost,
      instanceId: member.instanceId,
      assignment: assignedPartitions(member, subtopologies, counts)
    })),
    streams: {
      subtopologies: subtopologies.map((subtopology) => ({
        id: subtopology.subtopologyId,
        inputTopics: inputTopicsOf(subtopology),
        repartitionSinkTopics: subtopology.repartitionSinkTopics,
        changelogTopics: subtopology.stateChangelogTopics.map(({ name }) => name),
        tasks: tasksOf(subtopology, group.members, counts)
      })),
      processes: processesOf(group.members),
      notReadyReason: group.notReadyReason ?? null,
      missingSourceTopics: missing(subtopologies.flatMap(({ sourceTopics }) => sourceTopics)),
      missingInternalTopics: missing(subtopologies.flatMap(internalTopicsOf))
    }
  }
}

const internalTopicsOf = ({ repartitionSourceTopics, stateChangelogTopics }: Subtopology): string[] =>
  [...repartitionSourceTopics, ...stateChangelogTopics].map(({ name }) => name)

type PartitionCounts = ReadonlyMap<string, number>

/** Omits the topics that do not exist. */
async function partitionCounts(broker: Connection, subtopologies: readonly Subtopology[]): Promise<PartitionCounts> {
  const names = new Set(subtopologies.flatMap((each) => [...each.sourceTopics, ...internalTopicsOf(each)]))
  const topics = Array.from(names, (name) => ({ topicId: ZERO_TOPIC_ID, name }))
  const metadata = await broker.request(MetadataApi, { topics, allowAutoTopicCreation: false }, { min: 4 })
  const existing = metadata.topics.filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  return new Map(existing.map(({ name, partitions }) => [name ?? '', partitions.length]))
}

/** Task N reads partition N of each input topic that has such a partition. */
function assignedPartitions({ assignment }: Member, subtopologies: readonly Subtopology[], counts: PartitionCounts) {
  return subtopologies.flatMap((subtopology) => {
    const tasks = assignment.activeTasks.find(({ subtopologyId }) => subtopologyId === subtopology.subtopologyId)
    return inputTopicsOf(subtopology).flatMap((topic) => {
      const partitions = tasks?.partitions.filter((partition) => partition < (counts.get(topic) ?? 0)) ?? []
      return partitions.length === 0 ? [] : { topic, partitions }
    })
  })
}

function tasksOf(subtopology: Subtopology, members: readonly Member[], counts: PartitionCounts) {
  const length = Math.max(0, ...inputTopicsOf(subtopology).map((topic) => counts.get(topic) ?? 0))
  const holders = (role: keyof Member['assignment']): string[][] => {
    const byPartition = Array.from({ length }, (): string[] => [])
    for (const { memberId, assignment } of members) {
      const tasks = assignment[role].find(({ subtopologyId }) => subtopologyId === subtopology.subtopologyId)
      for (const partition of tasks?.partitions ?? []) byPartition[partition]?.push(memberId)
    }
    return byPartition
  }
  const [standbys, warmups] = [holders('standbyTasks'), holders('warmupTasks')]
  return holders('activeTasks').map(([active = null], partition) => {
    return { partition, active, standbys: standbys[partition]!, warmups: warmups[partition]! }
  })
}

function processesOf(members: readonly Member[]): Streams['processes'] {
  return Array.from(
    groupBy(members, ({ processId }) => processId),
    ([id, threads]) => {
      const { userEndpoint } = threads[0]!
      return {
        id,
        endpoint: userEndpoint && addressText(userEndpoint),
        members: threads.map(({ memberId }) => memberId)
      }
    }
  )
}

export function withTaskLags(streams: Streams, lags: readonly PartitionLag[]): StreamsWithLag {
  const byPartition = new Map(lags.map((lag) => [partitionText(lag), lag]))
  const subtopologies = streams.subtopologies.map((subtopology) => ({
    ...subtopology,
    tasks: subtopology.tasks.map((task) => {
      const { partition } = task
      const own = subtopology.inputTopics.flatMap((topic) => byPartition.get(partitionText({ topic, partition })) ?? [])
      const isKnown = (field: 'lag' | 'lagSeconds') => own.length > 0 && own.every((input) => input[field] !== null)
      return {
        ...task,
        lag: isKnown('lag') ? totalLag(own) : null,
        lagSeconds: isKnown('lagSeconds') ? Math.max(...own.map(({ lagSeconds }) => lagSeconds!)) : null,
        isUpperBound: own.some(({ isUpperBound }) => isUpperBound)
      }
    })
  }))
  return { ...streams, subtopologies }
}
