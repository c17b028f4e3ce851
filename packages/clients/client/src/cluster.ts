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

export interface BrokerEndpoint extends Address {
  readonly id: number
  readonly rack: string | null
}

/** Key types of FindCoordinator. */
const keyTypes = { group: 0, transaction: 1 } as const

export interface ClusterOptions {
  readonly bootstrap: readonly Address[]
  readonly dial: Dial
  /** Returns advice that is specific to the calling program. It is appended to the error if no broker is reachable. */
  readonly advice?: (failures: readonly KafkaError[]) => string
}

/** Manages the connections to a cluster's brokers. Each connection is opened on first use. */
export class Cluster {
  readonly options: ClusterOptions
  readonly #connections = new Map<string, Promise<Connection>>()
  readonly #separate = new Set<Connection>()
  /** The cached leaders, keyed by topic and then by `partitionText`. */
  readonly #leaders = new Map<string, Promise<ReadonlyMap<string, number>>>()
  #isClosed = false
  #brokers: ReadonlyMap<number, BrokerEndpoint> | undefined
  #any: Connection | undefined

  constructor(options: ClusterOptions) {
    this.options = options
  }

  /** Connects to the first reachable broker. Tries the bootstrap addresses first, then the brokers in the metadata. */
  async any(): Promise<Connection> {
    if (this.#any?.open === true) return this.#any
    const failures: KafkaError[] = []
    for (const address of [...this.options.bootstrap, ...(this.#brokers?.values() ?? [])]) {
      try {
        this.#any = await this.at(address)
        return this.#any
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        failures.push(error)
      }
    }
    const reasons = new Set(failures.map(({ message }) => message))
    if (this.options.advice !== undefined) reasons.add(this.options.advice(failures))
    throw new ClusterUnreachableError([...reasons].join('; '), failures)
  }

  /** Sends a request to any broker. */
  readonly request: Connection['request'] = async (api, message, options) =>
    (await this.any()).request(api, message, options)

  /** Returns the connection to an address. All callers share the connection. */
  async at(address: Address): Promise<Connection> {
    const name = addressText(address)
    for (let before; (before = this.#connections.get(name)) !== undefined;) {
      const known = await before.catch(() => undefined)
      if (known?.open === true) return known
      // Another caller may have connected in the meantime.
      if (this.#connections.get(name) === before) break
    }
    const connecting = this.options.dial(address)
    this.#connections.set(name, connecting)
    // Avoids an unhandled rejection if no caller is awaiting the connection.
    connecting.catch(() => {})
    return connecting
  }

  async broker(id: number): Promise<Connection> {
    return this.at(await this.#endpoint(id))
  }

  /** Opens a dedicated connection. Use it for long polls, or when the broker ties state to the connection. */
  async separate(id: number): Promise<Connection> {
    const connection = await this.options.dial(await this.#endpoint(id))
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

  /** Returns the live brokers from the last metadata response, sorted by id. */
  async brokers(): Promise<ReadonlyMap<number, BrokerEndpoint>> {
    return this.#brokers ?? this.refresh()
  }

  async refresh(): Promise<ReadonlyMap<number, BrokerEndpoint>> {
    await this.metadata([])
    return this.#brokers!
  }

  /** Requests metadata for the given topics. Null means all topics. Topic errors are returned, not thrown. */
  async metadata(topics: readonly string[] | null): Promise<MetadataResponse> {
    const named = topics?.map((name) => ({ topicId: ZERO_TOPIC_ID, name })) ?? null
    const metadata = await this.request(MetadataApi, { topics: named, allowAutoTopicCreation: false }, { min: 4 })
    this.#brokers = new Map(metadata.brokers.map(({ nodeId: id, host, port, rack }) => [id, { id, host, port, rack }]))
    return metadata
  }

  /** Returns the metadata of one topic. Throws a KafkaError if it does not exist. */
  async topic(name: string): Promise<MetadataResponseTopic> {
    const metadata = await this.metadata([name])
    const topic = metadata.topics[0]
    if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw unknownTopic(name)
    checked(topic.errorCode, `topic ${name}`)
    this.#leaders.set(name, Promise.resolve(leadersIn(metadata)))
    return topic
  }

  /** Sends `request` to the partition's leader. A topic's leaders are cached until a request for that topic fails. */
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

  /** Returns a connection to a group's coordinator. Waits up to five seconds if no coordinator is available. */
  async coordinator(group: string, pause: (delayMs: number) => Promise<void>): Promise<Connection> {
    return this.at(await this.coordinatorOf(group, pause))
  }

  async coordinatorOf(group: string, pause: (delayMs: number) => Promise<void>): Promise<Omit<BrokerEndpoint, 'rack'>> {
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
    const broker = await this.any()
    const keyType = keyTypes[kind]
    // Version 4 (Kafka 3.0, KIP-699) replaced the single key with a list.
    const [found] =
      (broker.served.get(FindCoordinatorApi.key)?.max ?? Infinity) < 4
        ? [await broker.request(FindCoordinatorApi, { keyType, key }, { min: 1 })]
        : (await broker.request(FindCoordinatorApi, { keyType, coordinatorKeys: [key] }, { min: 4 })).coordinators
    if (found === undefined) throw new KafkaError(`${kind} ${key}: the broker returned no coordinator`)
    checked(found.errorCode, `the coordinator of ${kind} ${key}`, found.errorMessage)
    return { id: found.nodeId, host: found.host, port: found.port }
  }

  close(): void {
    this.#isClosed = true
    for (const connection of this.#separate) connection.close()
    for (const connecting of this.#connections.values())
      connecting.then((connection) => connection.close()).catch(() => {})
  }
}

export const unknownTopic = (name: string): KafkaError =>
  new KafkaError(
    `topic ${name} does not exist; list topics with \`gregor topics list\`, or create it with \`gregor topics create ${name}\``,
    { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
  )
