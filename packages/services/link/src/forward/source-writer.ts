import { groupBy, ZERO_TOPIC_ID } from '@gregor/base'
import { byTopic, checked, type Connection, KafkaError, partitionText } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import { ErrorCode, errorInfo, lastOffsetDeltaOf } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { LinkPorts } from '../ports.ts'
import { openSource, type Source, sourceProblem } from '../source.ts'
import type { CreationResult, TopicCreation } from './new-topics.ts'
import { failure, sourceOutcome } from './outcomes.ts'
import type { Write } from './write.ts'

/** Version 7 added zstd. Version 13 needs topic ids, which a mirror of an old source does not have. */
const versions = { min: 7, max: 12 }
const WARNING_INTERVAL_MS = 60_000

interface Dialed {
  readonly connecting: Promise<Connection>
  isUsable: () => boolean
}

/** Sends batches to their leaders at one link's source. It never retries, because the producers do that. */
export class SourceWriter {
  readonly link: Link
  readonly #ports: LinkPorts
  #source: Promise<Source> | undefined
  /** For each topic, the leader of each partition. */
  readonly #leaders = new Map<string, Promise<ReadonlyMap<number, number>>>()
  /** Keyed by lane and broker id. */
  readonly #connections = new Map<string, Dialed>()
  #warnedMs = -Infinity

  constructor(ports: LinkPorts, link: Link) {
    this.#ports = ports
    this.link = link
  }

  /**
   * Resolves once the writes are queued on their connections, and settles each write later. Writes that are queued in
   * the same lane reach a leader in that order.
   */
  async send(writes: readonly Write[], lane: number, timeoutMs: number): Promise<void> {
    const leaders = await Promise.all(writes.map((write) => this.#leaderOf(write)))
    const routed = writes.flatMap((write, index) => (write.isSettled ? [] : [{ write, leader: leaders[index]! }]))
    for (const [leader, group] of groupBy(routed, (route) => route.leader)) {
      const batches = group.map(({ write }) => write)
      void this.#connection(lane, leader).then(
        (connection) => this.#produce(connection, batches, timeoutMs),
        (error: unknown) => this.#fail(batches, ErrorCode.NOT_ENOUGH_REPLICAS, error)
      )
    }
  }

  /** Names the topics as a producer does, so the source's settings and ACLs apply. Returns those that exist now. */
  async createOnFirstUse(names: readonly string[]): Promise<string[]> {
    const { cluster } = await this.#open()
    const request = { topics: names.map((name) => ({ name, topicId: ZERO_TOPIC_ID })), allowAutoTopicCreation: true }
    const { topics } = await cluster.request(MetadataApi, request, { min: 4 })
    for (const { name, errorCode } of topics)
      if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
        this.#warn(
          `the source does not allow the link to create topic ${name}`,
          "Create the topic at the source, or grant the link's user Create on it."
        )
    return topics
      .filter(({ errorCode }) => errorCode === ErrorCode.NONE || errorCode === ErrorCode.LEADER_NOT_AVAILABLE)
      .map(({ name }) => name!)
  }

  async create({ topics, timeoutMs, validateOnly = false }: TopicCreation): Promise<readonly CreationResult[]> {
    const { cluster } = await this.#open()
    // With ZooKeeper, only the controller accepts the request.
    const { controllerId } = await cluster.metadata([])
    const broker = await cluster.separate(controllerId)
    try {
      const request = { topics, timeoutMs, validateOnly }
      return (await broker.request(CreateTopicsApi, request, { extraMs: Math.max(0, timeoutMs) })).topics
    } finally {
      broker.close()
    }
  }

  close(): void {
    this.#source?.then((source) => source.close()).catch(() => {})
    this.#source = undefined
  }

  #open(): Promise<Source> {
    return (this.#source ??= openSource(this.#ports, this.link).catch((error: unknown) => {
      this.#source = undefined
      throw error
    }))
  }

  /** Fails the write if its partition has no known leader. */
  async #leaderOf(write: Write): Promise<number | undefined> {
    const { topic, partition } = write
    const leaders = this.#leaders.get(topic) ?? this.#readLeaders(topic)
    this.#leaders.set(topic, leaders)
    try {
      const leader = (await leaders).get(partition) ?? -1
      if (leader >= 0) return leader
      throw new KafkaError(`${partitionText(write)} has no leader`, { code: ErrorCode.LEADER_NOT_AVAILABLE })
    } catch (error) {
      // All producers retry on this code, which also tells them that nothing was appended.
      this.#fail([write], ErrorCode.NOT_ENOUGH_REPLICAS, error)
      return undefined
    }
  }

  async #readLeaders(topic: string): Promise<ReadonlyMap<number, number>> {
    const { cluster } = await this.#open()
    const [found] = (await cluster.metadata([topic])).topics
    checked(found?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `topic ${topic}`)
    return new Map(found!.partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]))
  }

  #connection(lane: number, broker: number): Promise<Connection> {
    const key = `${lane} ${broker}`
    const known = this.#connections.get(key)
    if (known?.isUsable() === true) return known.connecting
    const dialed: Dialed = {
      connecting: this.#open().then(({ cluster }) => cluster.separate(broker)),
      isUsable: () => true
    }
    dialed.connecting.then(
      (connection) => (dialed.isUsable = () => connection.open),
      () => (dialed.isUsable = () => false)
    )
    this.#connections.set(key, dialed)
    return dialed.connecting
  }

  async #produce(connection: Connection, queued: readonly Write[], timeoutMs: number): Promise<void> {
    const writes = queued.filter(({ isSettled }) => !isSettled)
    if (writes.length === 0) return
    const topicData = byTopic(writes).map(({ name, items }) => ({
      name,
      topicId: ZERO_TOPIC_ID,
      // An interrupted write frees the request's buffer for reuse, even if the socket has not sent the batch yet.
      partitionData: items.map(({ partition, entry }) => ({ index: partition, records: Buffer.from(entry.records) }))
    }))
    // A promotion copies only up to the source's high watermark, so it could miss a batch acknowledged with acks=1.
    const request = { transactionalId: null, acks: -1, timeoutMs, topicData }
    try {
      const { responses } = await connection.request(ProduceApi, request, { ...versions, extraMs: timeoutMs })
      const unanswered = new Map(writes.map((write) => [partitionText(write), write]))
      for (const { name: topic, partitionResponses } of responses) {
        for (const response of partitionResponses) {
          const write = unanswered.get(partitionText({ topic, partition: response.index }))
          if (write === undefined) continue
          unanswered.delete(partitionText(write))
          this.#noteError(topic, response.errorCode)
          write.settle(sourceOutcome(response, lastOffsetDeltaOf(write.entry.records)))
        }
      }
      if (writes.some(({ isSettled }) => !isSettled)) throw new KafkaError('the response omits a partition')
    } catch (error) {
      // This code tells the producer that the batch may have been appended.
      this.#fail(writes, ErrorCode.REQUEST_TIMED_OUT, error)
    }
  }

  #noteError(topic: string, errorCode: number): void {
    if (errorCode !== ErrorCode.NONE && errorInfo(errorCode).retriable) this.#leaders.delete(topic)
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED || errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      this.#warn(
        `the source does not allow the link to write to ${topic}`,
        "At the source, grant the link's user Write on the topic. Before Kafka 2.8, also grant IdempotentWrite on the cluster."
      )
  }

  #fail(writes: readonly Write[], errorCode: number, error: unknown): void {
    const { code, message, nextStep } = sourceProblem(error, this.link)
    // The operator may have changed the credentials, and the client file is read only when the source is opened.
    if (code === 'source-login-refused') this.close()
    this.#warn(message, nextStep)
    for (const { topic, settle } of writes) {
      this.#leaders.delete(topic)
      settle(failure(errorCode, `Link ${this.link.name} cannot forward the batch to its source: ${message}`))
    }
  }

  #warn(problem: string, nextStep: string): void {
    const { clock, logger } = this.#ports
    if (clock.monotonicMs() - this.#warnedMs < WARNING_INTERVAL_MS) return
    this.#warnedMs = clock.monotonicMs()
    logger.warn({ link: this.link.name, problem, nextStep }, 'A link cannot forward writes to its source')
  }
}
