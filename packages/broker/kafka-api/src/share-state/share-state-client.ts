import {
  type BrokerId,
  type Clock,
  groupBy,
  type LeaderEpoch,
  type Logger,
  NO_BROKER,
  type Scheduler,
  type Timer
} from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import {
  type SavedState,
  shareKeyName,
  type SharePartitionKey,
  type ShareStates,
  type StateChange,
  type StateOutcome,
  type StateStart,
  type StateSummary,
  type Ticket,
  withoutState
} from '@gregor/coordinator'
import { internalTopics } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DeleteShareGroupStateApi } from '@gregor/protocol/messages/delete-share-group-state'
import { InitializeShareGroupStateApi } from '@gregor/protocol/messages/initialize-share-group-state'
import { ReadShareGroupStateApi } from '@gregor/protocol/messages/read-share-group-state'
import { ReadShareGroupStateSummaryApi } from '@gregor/protocol/messages/read-share-group-state-summary'
import { WriteShareGroupStateApi } from '@gregor/protocol/messages/write-share-group-state'
import { coordinatorPartition } from '../groups/coordinator-partition.ts'
import { createTopicCreator, type TopicCreator } from '../metadata/topic-creator.ts'
import { LogLimiter } from '../network/log-limiter.ts'
import type { AdminForwarder, BrokerPort, MetadataSource } from '../ports.ts'
import { brokerConnection } from '../requests/request-context.ts'
import { perRequest, type Query, type StateApi, stateRequest } from './state-requests.ts'
import { stateTopicProblem } from './state-topic.ts'

/** How long a call is retried before it fails. */
const GIVE_UP_MS = 10_000
/**
 * How long a call that reads a state summary waits if its partition of __share_group_state has no leader. Clients that
 * describe a group's offsets must get the error before their own request times out.
 */
const LEADERLESS_SUMMARY_MS = 2_000
const ATTEMPT_MS = 5_000
/** The retry interval for errors that a metadata change will not fix, such as a coordinator that is still loading. */
const RETRY_MS = 50

const topic = internalTopics.shareGroupState

const retriable: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR
])

interface Ports {
  readonly metadata: MetadataSource
  readonly brokers: BrokerPort
  readonly controller: AdminForwarder
  readonly settings: BrokerConfigValues
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

interface Call extends Query {
  readonly sinceMs: number
  resolve(response: StateOutcome): void
}

interface Flight {
  readonly broker: BrokerId
  /** The calls that are still waiting for the response. */
  readonly calls: Set<Call>
}

/**
 * Sends calls to the share coordinators, which are the leaders of the partitions of __share_group_state. Calls that are
 * made in the same event-loop iteration are batched into one request if they are of the same kind and are for the same
 * coordinator and group. A call may be delivered more than once.
 */
export class ShareStateClient implements ShareStates {
  readonly #ports: Ports
  readonly #topicCreator: TopicCreator
  readonly #log: LogLimiter
  readonly #flights = new Set<Flight>()
  /** The calls that will be sent at the end of this event-loop iteration. */
  #due: Call[] = []
  /** The calls that must be retried, because no coordinator was known or the coordinator could not serve them. */
  #stranded: Call[] = []
  #retry: Timer | undefined
  #creating = false
  #closed = false

  constructor(ports: Ports) {
    this.#ports = ports
    this.#topicCreator = createTopicCreator(ports)
    this.#log = new LogLimiter(ports.logger, ports.clock, { intervalMs: 60_000 })
    ports.metadata.onDelta(() => this.#leadersChanged())
  }

  initialize(key: SharePartitionKey, start: StateStart): Promise<StateOutcome> {
    return this.#call(InitializeShareGroupStateApi, key, start)
  }

  read(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Promise<SavedState> {
    return this.#call(ReadShareGroupStateApi, key, { leaderEpoch })
  }

  write(key: SharePartitionKey, change: StateChange): Promise<StateOutcome> {
    return this.#call(WriteShareGroupStateApi, key, change)
  }

  readSummary(key: SharePartitionKey): Promise<StateSummary> {
    if (!this.#topicExists) return Promise.resolve(withoutState(ErrorCode.NONE))
    return this.#call(ReadShareGroupStateSummaryApi, key, { leaderEpoch: -1 })
  }

  delete(key: SharePartitionKey, ticket: Ticket): Promise<StateOutcome> {
    if (!this.#topicExists) return Promise.resolve(withoutState(ErrorCode.NONE))
    return this.#call(DeleteShareGroupStateApi, key, { ticket })
  }

  /** Fails all pending and future calls. */
  close(): void {
    this.#closed = true
    this.#retry?.cancel()
    const flying = [...this.#flights].flatMap(({ calls }) => [...calls])
    for (const { calls } of this.#flights) calls.clear()
    for (const call of [...this.#due.splice(0), ...this.#stranded.splice(0), ...flying]) this.#enqueue(call)
  }

  get #topicExists(): boolean {
    return this.#ports.metadata.image.topicByName(topic) !== undefined
  }

  #call<Fields extends object, Result extends StateOutcome>(
    api: StateApi<Fields, Result>,
    key: SharePartitionKey,
    fields: Omit<NoInfer<Fields>, 'partition'>
  ): Promise<Result> {
    const sinceMs = this.#ports.clock.monotonicMs()
    return new Promise((resolve) => {
      this.#enqueue({ api, key, fields, sinceMs, resolve: (response) => resolve(response as Result) })
    })
  }

  #enqueue(call: Call): void {
    if (this.#closed) fail(call, 'This broker is shutting down')
    else if (this.#due.push(call) === 1) this.#ports.scheduler.defer(() => this.#flush())
  }

  #flush(): void {
    const due = this.#due
    this.#due = []
    for (const [broker, calls] of groupBy(due, (call) => this.#coordinatorOf(call))) {
      if (broker === NO_BROKER) this.#awaitCoordinator(calls)
      else for (const ofRequest of perRequest(calls)) void this.#send(broker, ofRequest)
    }
  }

  #coordinatorOf({ key }: Call): BrokerId {
    return coordinatorPartition(this.#ports.metadata.image, { topic, key: shareKeyName(key) })?.leader ?? NO_BROKER
  }

  #awaitCoordinator(calls: readonly Call[]): void {
    const { metadata, settings } = this.#ports
    const problem = stateTopicProblem(metadata.image, settings)
    if (problem !== undefined) {
      this.#log.warn(topic, {}, problem)
      for (const call of calls) fail(call, problem)
      return
    }
    if (!this.#topicExists) void this.#createTopic()
    for (const call of calls) {
      const timeoutMs = call.api.key === ReadShareGroupStateSummaryApi.key ? LEADERLESS_SUMMARY_MS : GIVE_UP_MS
      this.#strand(call, `A partition of ${topic} has no leader`, timeoutMs)
    }
  }

  async #createTopic(): Promise<void> {
    if (this.#creating) return
    this.#creating = true
    await this.#topicCreator.create([topic], { connection: brokerConnection, clientId: '' })
    this.#creating = false
  }

  async #send(broker: BrokerId, calls: readonly Call[]): Promise<void> {
    const { brokers, logger } = this.#ports
    const { api } = calls[0]!
    const { request, order } = stateRequest(calls)
    const flight = { broker, calls: new Set(calls) }
    this.#flights.add(flight)
    try {
      const { results } = await brokers.ask(broker, api, { version: api.versions.max, request, deadlineMs: ATTEMPT_MS })
      const responses = results.flatMap(({ partitions }) => partitions)
      for (const [index, response] of responses.entries()) {
        if (flight.calls.delete(order[index]!)) this.#onResponse(order[index]!, response)
      }
    } catch (error) {
      logger.debug({ coordinator: broker, err: error }, 'A share coordinator did not respond')
    }
    this.#flights.delete(flight)
    for (const call of flight.calls) this.#strand(call, `The share coordinator, broker ${broker}, is not responding`)
  }

  #onResponse(call: Call, response: StateOutcome): void {
    const { errorCode, errorMessage } = response
    const { topicId, partition } = call.key
    // The coordinator's metadata may be older than ours.
    const isBehind =
      errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION &&
      this.#ports.metadata.image.partition(topicId, partition) !== undefined
    if (isBehind || retriable.has(errorCode)) this.#strand(call, errorMessage ?? 'The share coordinator is not ready')
    else call.resolve(response)
  }

  #strand(call: Call, why: string, timeoutMs = GIVE_UP_MS): void {
    const { clock, scheduler } = this.#ports
    if (clock.monotonicMs() >= call.sinceMs + timeoutMs) return fail(call, why)
    this.#stranded.push(call)
    this.#retry ??= scheduler.after(RETRY_MS, () => {
      this.#retry = undefined
      this.#sendStranded()
    })
  }

  #sendStranded(): void {
    for (const call of this.#stranded.splice(0)) this.#enqueue(call)
  }

  /** Stops waiting for a hung coordinator once another broker has taken over from it. */
  #leadersChanged(): void {
    for (const { broker, calls } of this.#flights) {
      for (const call of calls) {
        if (this.#coordinatorOf(call) !== broker && calls.delete(call)) this.#enqueue(call)
      }
    }
    this.#sendStranded()
  }
}

function fail(call: Call, why: string): void {
  call.resolve(withoutState(ErrorCode.COORDINATOR_NOT_AVAILABLE, why))
}
