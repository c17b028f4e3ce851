import { addressText, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { MetadataApi, type MetadataResponse, type MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import { KafkaError } from './errors.ts'
import type { Address } from './address.ts'
import { checked } from './checked.ts'
import type { Connection, Dial } from './connection.ts'

/** A broker in the cluster's metadata. */
export interface BrokerEndpoint extends Address {
  readonly id: number
  readonly rack: string | null
}

/** The type of key for a group in FindCoordinator. */
const GROUP_KEY = 0

/** A cluster with one connection to each broker, opened when it is first needed. */
export class Cluster {
  readonly #bootstrap: readonly Address[]
  readonly #dial: Dial
  readonly #advice: string | undefined
  readonly #connections = new Map<string, Promise<Connection>>()
  readonly #separate = new Set<Connection>()
  #isClosed = false
  #brokers: ReadonlyMap<number, BrokerEndpoint> | undefined
  #any: Connection | undefined

  /** `advice`: what to do when no broker answers; by default what helps on the command line. */
  constructor(options: { readonly bootstrap: readonly Address[]; readonly dial: Dial; readonly advice?: string }) {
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
    const said = [...new Set(failures.map(({ message }) => message))].join('; ')
    if (this.#advice !== undefined) throw new KafkaError(`${said}; ${this.#advice}`)
    // Something runs there when it closes the connection or answers in another protocol.
    const running = failures.some(({ message }) => message.includes('a port for Kafka clients'))
    throw new KafkaError(
      running
        ? `${said}; --bootstrap or GREGOR_BOOTSTRAP names other brokers`
        : `${said}; is the cluster running? \`npm start\` starts one on this machine; --bootstrap or GREGOR_BOOTSTRAP names another`
    )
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
    const { topics } = await this.metadata([name])
    const topic = topics[0]
    if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw unknownTopic(name)
    checked(topic.errorCode, `topic ${name}`)
    return topic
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
    for (let triesLeft = 20; ; triesLeft--) {
      const connection = await this.any()
      const answer = await connection.request(
        FindCoordinatorApi,
        { keyType: GROUP_KEY, coordinatorKeys: [group] },
        { min: 4 }
      )
      const found = answer.coordinators[0]
      if (found === undefined) throw new KafkaError(`group ${group}: the broker named no coordinator`)
      if (found.errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE && triesLeft > 0) {
        await pause(250)
        continue
      }
      checked(found.errorCode, `the coordinator of group ${group}`, found.errorMessage)
      const { nodeId: id, host, port } = found
      return { id, host, port }
    }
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
