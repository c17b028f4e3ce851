import { setTimeout as pause } from 'node:timers/promises'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { MetadataApi, type MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'

export type Configs = Readonly<Record<string, string | number | boolean>>
type Exchange<Result> = (connection: RawClient) => Promise<Result>

export interface TopicSpec {
  /**
   * Either the replica list of each partition, or just a partition count. With a count, the controller places the
   * replicas.
   */
  readonly partitions: readonly (readonly number[])[] | number
  readonly configs?: Configs
}

/** The timeout for every wait. It expires only if a test hangs. */
export const TIMEOUT_MS = 180_000
const ATTEMPT_TIMEOUT_MS = 15_000
const coordinatorTypes = { group: 0, transaction: 1 }
/** The special timestamp values that ListOffsets accepts. */
const offsetSpecs = { end: -1, start: -2, localStart: -4, lastTiered: -5 }

/** Throws if a response has an error code. `Client` then retries the exchange. */
export function ok<Response extends { readonly errorCode: number }>(response: Response): Response {
  if (response.errorCode === ErrorCode.NONE) return response
  const name = Object.entries(ErrorCode).find(([, code]) => code === response.errorCode)?.[0]
  throw new Error(`${name} ${'errorMessage' in response ? String(response.errorMessage) : ''}`)
}

/**
 * Like `ok`, for a request that is not idempotent. An earlier attempt may have succeeded even though its response was
 * lost, and the broker then responds with `alreadyDone`.
 */
export function okOrDone(response: { readonly errorCode: number }, alreadyDone: number): void {
  if (response.errorCode !== alreadyDone) ok(response)
}

/**
 * A client that routes requests to leaders and coordinators. It retries after any failure. It shares no code with
 * Gregor's own client. It also works with Apache Kafka.
 */
export class Client {
  readonly #ports: readonly number[]
  #turn = 0

  constructor(ports: readonly number[]) {
    this.#ports = ports
  }

  atAny<Result>(what: string, exchange: Exchange<Result>): Promise<Result> {
    return retry(what, () => this.#atNext(exchange))
  }

  atLeader<Result>(topic: string, partition: number, exchange: Exchange<Result>): Promise<Result> {
    return retry(`a request for ${topic}-${partition}`, async () => {
      const { brokers, topics } = await this.#atNext((connection) => metadata(connection, topic))
      const { leaderId } = ok(ok(topics[0]!).partitions.find(({ partitionIndex }) => partitionIndex === partition)!)
      return atPort(brokers.find(({ nodeId }) => nodeId === leaderId)!.port, exchange)
    })
  }

  atCoordinator<Result>(type: keyof typeof coordinatorTypes, key: string, exchange: Exchange<Result>): Promise<Result> {
    const request = { keyType: coordinatorTypes[type], coordinatorKeys: [key] }
    return retry(`a request for ${type} ${key}`, async () => {
      const { coordinators } = await this.#atNext((connection) => connection.request(FindCoordinatorApi, 4, request))
      return atPort(ok(coordinators[0]!).port, exchange)
    })
  }

  /** The partitions are sorted by their index. */
  async describe(topic: string): Promise<MetadataResponseTopic> {
    const found = await this.atAny(`describing ${topic}`, async (connection) =>
      ok((await metadata(connection, topic)).topics[0]!)
    )
    return { ...found, partitions: found.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex) }
  }

  async createTopic(name: string, { partitions, configs = {} }: TopicSpec): Promise<void> {
    const isCount = typeof partitions === 'number'
    const topic = {
      name,
      numPartitions: isCount ? partitions : -1,
      replicationFactor: -1,
      assignments: isCount ? [] : partitions.map((ids, partitionIndex) => ({ partitionIndex, brokerIds: [...ids] })),
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value: String(value) }))
    }
    await this.atAny(`creating ${name}`, async (connection) => {
      const { topics } = await connection.request(CreateTopicsApi, 7, { topics: [topic], timeoutMs: 10_000 })
      okOrDone(topics[0]!, ErrorCode.TOPIC_ALREADY_EXISTS)
    })
  }

  offset(topic: string, which: keyof typeof offsetSpecs, { partition = 0, committed = false } = {}): Promise<number> {
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: offsetSpecs[which] }] }]
    const request = { replicaId: -1, isolationLevel: Number(committed), topics, timeoutMs: 0 }
    return this.atLeader(topic, partition, async (connection) => {
      const response = await connection.request(ListOffsetsApi, 9, request)
      return ok(response.topics[0]!.partitions[0]!).offset
    })
  }

  async #atNext<Result>(exchange: Exchange<Result>): Promise<Result> {
    const turn = this.#turn
    try {
      return await atPort(this.#ports[turn % this.#ports.length]!, exchange)
    } finally {
      // A broker may return stale metadata, so the next attempt always goes to a different broker.
      this.#turn = turn + 1
    }
  }
}

const metadata = (connection: RawClient, name: string) =>
  connection.request(MetadataApi, 12, { topics: [{ topicId: ZERO_TOPIC_ID, name }], allowAutoTopicCreation: false })

/** Makes one attempt on a new connection. */
export async function atPort<Result>(port: number, exchange: Exchange<Result>): Promise<Result> {
  const connection = await rawClient(port)
  const timer = setTimeout(() => connection.close(), ATTEMPT_TIMEOUT_MS)
  try {
    return await exchange(connection)
  } finally {
    clearTimeout(timer)
    connection.close()
  }
}

/** Retries `attempt` until it succeeds. On timeout, the error lists the most recent failures. */
export async function retry<Result>(what: string, attempt: () => Promise<Result>, pauseMs = 50): Promise<Result> {
  const deadline = performance.now() + TIMEOUT_MS
  const failures: string[] = []
  while (performance.now() < deadline) {
    try {
      return await attempt()
    } catch (error) {
      failures.push((error as Error).message)
    }
    await pause(pauseMs)
  }
  throw new Error(`${what} did not succeed in ${TIMEOUT_MS} ms:\n${[...new Set(failures.slice(-4))].join('\n')}`)
}

/**
 * Retries a command that is not idempotent. An attempt may take effect and still fail, so a later attempt counts as a
 * success if its error matches `alreadyDone`.
 */
export async function retryChange(what: string, attempt: () => Promise<unknown>, alreadyDone: RegExp): Promise<void> {
  let attempts = 0
  const tolerant = () =>
    attempt().catch((error: Error) => {
      if (attempts++ === 0 || !alreadyDone.test(error.message)) throw error
    })
  await retry(what, tolerant, 500)
}
