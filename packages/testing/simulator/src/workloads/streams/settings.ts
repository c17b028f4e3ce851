import type { Subtopology, TaskIds, Topology } from '@gregor/protocol/messages/streams-group-heartbeat'

export interface StreamsSettings {
  /** `group.streams.session.timeout.ms` */
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  /** `group.streams.num.standby.replicas` */
  readonly standbys: number
}

export const STREAMS_GROUP = 'streams-0'
/** The source topic of the stateless subtopology. Partitions are added to this topic during the run. */
export const GROWING_TOPIC = 'clicks'

/** Each subtopology is named after its source topic, so each task has the same name as the partition that it reads. */
export function topologyOver(statefulSource: string): Topology {
  const changelog = { name: `${STREAMS_GROUP}-changelog`, partitions: 0, replicationFactor: 3, topicConfigs: [] }
  const stateful = { ...reading(statefulSource), stateChangelogTopics: [changelog] }
  return { epoch: 0, subtopologies: [stateful, reading(GROWING_TOPIC)] }
}

const reading = (topic: string): Subtopology => ({
  subtopologyId: topic,
  sourceTopics: [topic],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: []
})

export type TaskLists = Readonly<Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', readonly TaskIds[]>>

export const NO_TASKS: TaskLists = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

export const namesOf = (lists: readonly TaskIds[]): string[] =>
  lists.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => `${subtopologyId}-${partition}`))

export const inAnyRole = ({ activeTasks, standbyTasks, warmupTasks }: TaskLists): string[] =>
  namesOf([...activeTasks, ...standbyTasks, ...warmupTasks])
