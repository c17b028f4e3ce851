import { ErrorCode } from '@gregor/protocol'
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
  Subtopology,
  TaskIds,
  TopicInfo,
  Topology
} from '@gregor/protocol/messages/streams-group-heartbeat'

export const internalTopic = (name: string, rest: Partial<TopicInfo> = {}): TopicInfo => ({
  name,
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [],
  ...rest
})

/** Builds a topology whose subtopologies have the ids 0, 1 and so on. */
export const topologyOf = (...subtopologies: readonly Partial<Subtopology>[]): Topology => ({
  epoch: 0,
  subtopologies: subtopologies.map((subtopology, index) => ({
    subtopologyId: String(index),
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
    ...subtopology
  }))
})

/** Names tasks as Kafka Streams does, such as "0_1". */
export const taskNames = (lists: readonly TaskIds[]): string[] =>
  lists.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => `${subtopologyId}_${partition}`))

export type HeartbeatFields = Partial<StreamsGroupHeartbeatRequest>

/** The protocol state of a stream thread that applies each assignment immediately. */
export class StreamsThread {
  readonly memberId: string
  epoch = 0
  #endpointEpoch = -1
  #tasks: Readonly<Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', readonly TaskIds[]>> = NO_TASKS
  readonly #joinFields: HeartbeatFields

  /** By default, each thread has its own process. */
  constructor(memberId: string, joinFields: HeartbeatFields) {
    this.memberId = memberId
    this.#joinFields = joinFields
  }

  get active(): string[] {
    return taskNames(this.#tasks.activeTasks)
  }

  get standby(): string[] {
    return taskNames(this.#tasks.standbyTasks)
  }

  get warmup(): string[] {
    return taskNames(this.#tasks.warmupTasks)
  }

  joinRequest(fields: HeartbeatFields = {}): StreamsGroupHeartbeatRequest {
    this.epoch = 0
    this.#tasks = NO_TASKS
    const defaults = { rebalanceTimeoutMs: 30_000, processId: `process-${this.memberId}`, clientTags: [] }
    return this.request({ ...defaults, ...this.#joinFields, ...fields })
  }

  /** A heartbeat that lists the thread's tasks. */
  request(fields: HeartbeatFields = {}): StreamsGroupHeartbeatRequest {
    return {
      groupId: this.#joinFields.groupId ?? 'g',
      memberId: this.memberId,
      memberEpoch: this.epoch,
      endpointInformationEpoch: this.#endpointEpoch,
      instanceId: this.#joinFields.instanceId ?? null,
      rackId: null,
      rebalanceTimeoutMs: -1,
      topology: null,
      ...this.#tasks,
      processId: null,
      userEndpoint: null,
      clientTags: null,
      taskOffsets: null,
      taskEndOffsets: null,
      shutdownApplication: false,
      ...fields
    }
  }

  receive(response: StreamsGroupHeartbeatResponse): StreamsGroupHeartbeatResponse {
    if (response.errorCode !== ErrorCode.NONE) return response
    const { activeTasks, standbyTasks, warmupTasks } = response
    this.epoch = response.memberEpoch
    this.#endpointEpoch = response.endpointInformationEpoch
    if (activeTasks && standbyTasks && warmupTasks) this.#tasks = { activeTasks, standbyTasks, warmupTasks }
    return response
  }
}

const NO_TASKS = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
