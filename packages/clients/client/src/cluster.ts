import { addressText, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { MetadataApi, type MetadataResponse, type MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import type { Address } from './address.ts'
import { checked } from './checked.ts'
import type { Connection, Dial } from './connection.ts'
import { ClusterUnreachableError, KafkaError } from './errors.ts'
import { leadersIn, noLeader } from './leaders.ts'
import { partitionText, type TopicPartition } from './partitions.ts'

/** A broker in the cluster's metadata. */
export interface BrokerEndpoint extends Address {
  readonly id: number
  readonly rack: string | null
}

/** Key types of FindCoordinator. */
const keyTypes = { group: 0, transaction: 1 } as const

export interface ClusterOptions {
  readonly bootstrap: readonly Address[]
  readonly dial: Dial
  /** Returns the front end's advice, which is appended to the error if no broker is reachable. */
  readonly advice?: (failures: readonly KafkaError[]) => string
}

/** A cluster with one connection to each broker, opened when it is first needed. */
export class Cluster {
  readonly #bootstrap: readonly Address[]
  readonly #dial: Dial
  readonly #advice: ClusterOptions['advice']
  readonly #connections = new Map<string, Promise<Connection>>()
  readonly #separate = new Set<Connection>()
  /** Cached leaders by topic, and within a topic by `partitionText`. */
  readonly #leaders = new Map<string, Promise<ReadonlyMap<string, number>>>()
  #isClosed = false
  #brokers: ReadonlyMap<number, BrokerEndpoint> | undefined
  #any: Connection | undefined

  constructor(options: ClusterOptions) {
    this.#bootstrap = options.bootstrap
    this.#dial = options.dial
    this.#advice = options.advice
  }

  /** A connection to any broker: the first of the bootstrap list that answers, or of the brokers that it named. */
  async any(): Promise<Connection> {
    if (this.#any?.open === true) return this.#any
    const failures: KafkaError[] = []
    for (const address of [...this.#bootstrap, ...(this.#brokers?.values() ?? [])]) {
      try {
        this.#any = await this.at(address)
        return this.#any
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        failures.push(error)
      }
    }
    const reasons = new Set(failures.map(({ message }) => message))
    if (this.#advice !== undefined) reasons.add(this.#advice(failures))
    throw new ClusterUnreachableError([...reasons].join('; '))
  }

  /** A connection to an address, shared by all callers. */
  async at(address: Address): Promise<Connection> {
    const name = addressText(address)
    for (let before; (before = this.#connections.get(name)) !== undefined;) {
      const known = await before.catch(() => undefined)
      if (known?.open === true) return known
      // Another caller may have connected in the meantime.
      if (this.#connections.get(name) === before) break
    }
    const connecting = this.#dial(address)
    this.#connections.set(name, connecting)
    // Callers that await it get the failure; there may be none.
    connecting.catch(() => {})
    return connecting
  }

  /** A connection to a broker by its id. */
  async broker(id: number): Promise<Connection> {
    return this.at(await this.#endpoint(id))
  }

  /** A connection that no other caller uses, for requests that wait long or for state that ends with it. */
  async separate(id: number): Promise<Connection> {
    const connection = await this.#dial(await this.#endpoint(id))
    for (const earlier of this.#separate) if (!earlier.open) this.#separate.delete(earlier)
    if (this.#isClosed) connection.close()
    else this.#separate.add(connection)
    return connection
  }

  async #endpoint(id: number): Promise<BrokerEndpoint> {
    const endpoint = (await this.brokers()).get(id) ?? (await this.refresh()).get(id)
    if (endpoint === undefined)
      throw new KafkaError(`broker ${id} is not in the cluster's metadata: it is down or does not exist`)
    return endpoint
  }

  /** The live brokers, sorted by id, from the last metadata response. */
  async brokers(): Promise<ReadonlyMap<number, BrokerEndpoint>> {
    return this.#brokers ?? this.refresh()
  }

  /** Requests the brokers again. */
  async refresh(): Promise<ReadonlyMap<number, BrokerEndpoint>> {
    await this.metadata([])
    return this.#brokers!
  }

  /** Metadata of the named topics, or of all (null), including errors of topics. */
  async metadata(topics: readonly string[] | null): Promise<MetadataResponse> {
    const connection = await this.any()
    const metadata = await connection.request(
      MetadataApi,
      {
        topics: topics?.map((name) => ({ topicId: ZERO_TOPIC_ID, name })) ?? null,
        allowAutoTopicCreation: false
      },
      { min: 4 }
    )
    this.#brokers = new Map(
      metadata.brokers.map(({ nodeId, host, port, rack }) => [nodeId, { id: nodeId, host, port, rack }])
    )
    return metadata
  }

  /** Metadata of one topic; throws a KafkaError when it does not exist. */
  async topic(name: string): Promise<MetadataResponseTopic> {
    const metadata = await this.metadata([name])
    const topic = metadata.topics[0]
    if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw unknownTopic(name)
    checked(topic.errorCode, `topic ${name}`)
    this.#leaders.set(name, Promise.resolve(leadersIn(metadata)))
    return topic
  }

  /** Runs `request` against the partition's leader. Leaders are cached until a request for their topic fails. */
  async withLeader<Value>(place: TopicPartition, request: (leader: Connection) => Promise<Value>): Promise<Value> {
    const leaders = this.#leaders.get(place.topic) ?? this.metadata([place.topic]).then(leadersIn)
    this.#leaders.set(place.topic, leaders)
    try {
      const leader = (await leaders).get(partitionText(place))
      if (leader === undefined) throw noLeader(place)
      return await request(await this.broker(leader))
    } catch (error) {
      if (this.#leaders.get(place.topic) === leaders) this.#leaders.delete(place.topic)
      throw error
    }
  }

  /** A connection to the coordinator of a group; waits a little while the coordinator changes. */
  async coordinator(group: string, pause: (delayMs: number) => Promise<void>): Promise<Connection> {
    return this.at(await this.coordinatorOf(group, pause))
  }

  /** The broker that coordinates a group; waits like `coordinator`. */
  async coordinatorOf(
    group: string,
    pause: (delayMs: number) => Promise<void>
  ): Promise<Pick<BrokerEndpoint, 'id' | 'host' | 'port'>> {
    for (let attemptsLeft = 20; ; attemptsLeft--) {
      try {
        return await this.#findCoordinator('group', group)
      } catch (error) {
        const isElecting = error instanceof KafkaError && error.code === ErrorCode.COORDINATOR_NOT_AVAILABLE
        if (!isElecting || attemptsLeft === 0) throw error
      }
      await pause(250)
    }
  }

  async transactionCoordinator(transactionalId: string): Promise<Connection> {
    return this.at(await this.#findCoordinator('transaction', transactionalId))
  }

  async #findCoordinator(kind: keyof typeof keyTypes, key: string): Promise<Omit<BrokerEndpoint, 'rack'>> {
    const message = { keyType: keyTypes[kind], coordinatorKeys: [key] }
    const [found] = (await (await this.any()).request(FindCoordinatorApi, message, { min: 4 })).coordinators
    if (found === undefined) throw new KafkaError(`${kind} ${key}: the broker returned no coordinator`)
    checked(found.errorCode, `the coordinator of ${kind} ${key}`, found.errorMessage)
    return { id: found.nodeId, host: found.host, port: found.port }
  }

  close(): void {
    this.#isClosed = true
    for (const connection of this.#separate) connection.close()
    for (const connecting of this.#connections.values()) {
      void connecting.then(
        (connection) => connection.close(),
        () => {}
      )
    }
  }
}

export const unknownTopic = (name: string): KafkaError =>
  new KafkaError(
    `topic ${name} does not exist; \`gregor topics list\` lists all topics, \`gregor topics create ${name}\` creates it`,
    { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
  )
