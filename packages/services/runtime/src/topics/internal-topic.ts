import type { Session } from '@gregor/admin'
import {
  checked,
  type Cluster,
  type Fetched,
  KafkaError,
  offsetsAt,
  Producer,
  responseText,
  retry
} from '@gregor/client'
import { ErrorCode, type NewRecord } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { asBroker, type ServiceNode } from '../service-node.ts'
import { replay } from './replay.ts'

interface TopicDefinition {
  readonly name: string
  /** Defaults to 1. Records are written to partition 0. */
  readonly partitions?: number
  readonly configs: Readonly<Record<string, string>>
  /** Applies if the offsets topic has fewer replicas. */
  readonly replicasMin?: number | undefined
  readonly clientId?: string
}

interface ReplayRange {
  readonly from?: number
  /** Skips the records before the first one with this timestamp or a later one. */
  readonly sinceMs?: number
  /** Set this to false if the service uses no transactions, so that another client's transaction cannot block it. */
  readonly readCommitted?: boolean
  readonly signal?: AbortSignal
}

const CREATION_MS = 5000
/** Each concurrent replay holds up to two fetches in the broker's memory. */
const FETCH_BYTES = 256 * 1024

/** A topic in which a service stores its state. Any broker can use it, and does so with all permissions. */
export class InternalTopic {
  readonly name: string
  readonly #node: ServiceNode
  readonly #definition: TopicDefinition

  constructor(node: ServiceNode, definition: TopicDefinition) {
    this.name = definition.name
    this.#node = node
    this.#definition = definition
  }

  /** Whether this broker knows the topic. Another broker may have created it a moment ago. */
  get exists(): boolean {
    return this.#node.metadata.image.topicByName(this.name) !== undefined
  }

  /** Asks the active controller, which learns about a new topic before this broker does. */
  async wasCreated(): Promise<boolean> {
    const { errorCode: code, errorMessage } = await this.#run(({ cluster }) => this.#requestCreation(cluster, 1, true))
    if (code === ErrorCode.REQUEST_TIMED_OUT || code === ErrorCode.NOT_CONTROLLER)
      throw new KafkaError(responseText(code, errorMessage), { code })
    return code === ErrorCode.TOPIC_ALREADY_EXISTS
  }

  /** Succeeds if the topic already exists. By default, it gets as many replicas as the offsets topic. */
  create(replicationFactor?: number): Promise<void> {
    const { config, metadata, stopping } = this.#node
    const usual = Math.min(config.values['offsets.topic.replication.factor'], metadata.image.brokers.size)
    const replicas = replicationFactor ?? Math.max(usual, this.#definition.replicasMin ?? 1)
    const attempt = async (cluster: Cluster): Promise<void> => {
      const { errorCode: code, errorMessage } = await this.#requestCreation(cluster, replicas, false)
      // This message is a whole sentence that says what to upgrade or delete first.
      if (code === ErrorCode.UNSUPPORTED_VERSION) throw new KafkaError(errorMessage ?? '', { code })
      if (code !== ErrorCode.TOPIC_ALREADY_EXISTS) checked(code, `topic ${this.name} cannot be created`, errorMessage)
    }
    return this.#run((session) => retry(session, () => attempt(session.cluster), { signal: stopping }))
  }

  /** Resolves when all in-sync replicas have the records. The topic must exist. */
  append(records: readonly Omit<NewRecord, 'timestamp'>[], signal?: AbortSignal): Promise<void> {
    const timestamp = this.#node.clock.wallMs()
    return this.#run((session) => {
      const producer = new Producer(session, { signal: session.stopping })
      for (const record of records) producer.append(this.name, 0, { ...record, timestamp })
      return producer.flush()
    }, signal)
  }

  /** Visits the records that were written before the call, oldest first. A topic that does not exist has none. */
  async replay(visit: (records: Fetched['records']) => void, range: ReplayRange = {}): Promise<void> {
    if (!this.exists) return
    const { sinceMs, readCommitted = true, signal } = range
    const place = { topic: this.name, partition: 0 }
    await this.#run(async (session) => {
      const [first] =
        sinceMs === undefined ? [] : await retry(session, () => offsetsAt(session.cluster, [place], sinceMs))
      const options = { from: first?.offset ?? range.from ?? 0, readCommitted, fetchBytesMax: FETCH_BYTES }
      for await (const { records } of replay(session, place, options)) visit(records)
    }, signal)
  }

  #run<Result>(work: (session: Session) => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    return asBroker(this.#node, work, { clientId: this.#definition.clientId, signal })
  }

  async #requestCreation(cluster: Cluster, replicationFactor: number, validateOnly: boolean) {
    const { name, partitions: numPartitions = 1 } = this.#definition
    const configs = Object.entries(this.#definition.configs).map(([key, value]) => ({ name: key, value }))
    const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }]
    return (await cluster.request(CreateTopicsApi, { topics, timeoutMs: CREATION_MS, validateOnly })).topics[0]!
  }
}
