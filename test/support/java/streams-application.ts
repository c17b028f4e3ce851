import { expect } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import { ADMIN_TIMEOUT_MS, kafkaClient, sendByPartition, withAdmin } from '../clients/kafka.ts'
import { type RawClient, rawClient } from '../clients/raw-client.ts'
import { type Settings, type StreamsHost, type StreamsInstance, WAIT_MS } from './streams-host.ts'
import { until } from '../until.ts'

/** Broker configs that make streams groups react within a second. Kafka 4.4 and Gregor both accept them. */
export const quickStreamsSettings = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.session.timeout.ms': '1000',
  'group.streams.min.task.offset.interval.ms': '100',
  'group.streams.task.offset.interval.ms': '500'
}

/** By default, a transaction expires after 10 s. The stream thread then drops its tasks and joins the group again. */
export const patientTransactions = { 'producer.transaction.timeout.ms': 120_000 }

/** The slow tests run only if STREAMS_LONG is set. */
export const isLongRun = process.env['STREAMS_LONG'] !== undefined

export const PARTITIONS = 4
export const vocabulary = ['ant', 'bee', 'cat', 'dog', 'eel', 'fox', 'gnu', 'hen', 'ibis', 'jay']
const GROUP_RESOURCE = 32

/** The topics and the group of an application that counts words. See StreamsTopologies.java. */
export class StreamsApplication {
  /** A test changes the address if the application moves to another cluster. */
  bootstrap: string
  readonly id: string
  readonly #words: string[] = []
  #lines = 0

  constructor(bootstrap: string, id: string) {
    this.bootstrap = bootstrap
    this.id = id
  }

  /**
   * Creates the input and output topics. `partitions` maps the last part of each topic's name to its partition count.
   */
  async create(partitions: Readonly<Record<string, number>> = { lines: PARTITIONS, counts: 1 }): Promise<this> {
    const sizes = Object.entries(partitions)
    const topics = sizes.map(([name, numPartitions]) => ({ topic: `${this.id}.${name}`, numPartitions }))
    await withAdmin(kafkaClient(this.bootstrap), async (admin) => {
      await admin.createTopics({ topics, waitForLeaders: false, timeout: ADMIN_TIMEOUT_MS })
      for (const { topic } of topics)
        await until(`${topic} is served`, () => admin.fetchTopicOffsets(topic).catch(() => false), WAIT_MS)
    })
    return this
  }

  /** Sets group configs, whose names are given without the prefix "streams.". */
  async configure(settings: Settings): Promise<void> {
    const configs = Object.entries(settings).map(([key, value]) => ({
      name: `streams.${key}`,
      configOperation: 0,
      value: String(value)
    }))
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.id, configs }]
    const [response] = await this.#atEachBroker((client) =>
      client.request(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
    )
    expect(response?.responses).toMatchObject([{ errorCode: ErrorCode.NONE }])
  }

  start(host: StreamsHost, name: string, settings: Settings = {}): Promise<StreamsInstance> {
    return host.start(`${this.id}-${this.bootstrap.split(':').at(-1)}-${name}`, {
      'bootstrap.servers': this.bootstrap,
      'application.id': this.id,
      'client.id': name,
      'processing.guarantee': 'exactly_once_v2',
      'commit.interval.ms': 200,
      ...settings
    })
  }

  /** Writes lines of five words, spread over the partitions. */
  async write(lineCount = 20): Promise<void> {
    const lines = Array.from({ length: lineCount }, () => {
      const line = this.#lines++
      return [0, 1, 4, 9, 16].map((step) => vocabulary[(line * 3 + step) % vocabulary.length]!)
    })
    await this.send(lines.map((words) => words.join(' ')))
    for (const words of lines) this.#words.push(...words)
  }

  async send(lines: readonly string[]): Promise<void> {
    const producer = kafkaClient(this.bootstrap).producer({ idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    const messages = lines.map((value, index) => ({ partition: index % PARTITIONS, value }))
    try {
      await sendByPartition(producer, { topic: `${this.id}.lines`, messages })
    } finally {
      await producer.disconnect()
    }
  }

  countOf(word: string): number {
    return this.#words.filter((each) => each === word).length
  }

  /** Waits for the output of all lines, and checks that each word was counted from 1, without gaps or repeats. */
  async expectExactCounts(host: StreamsHost, instance: StreamsInstance): Promise<void> {
    let counts: string[] = []
    await instance.until('all words are counted', async () => {
      counts = await host.read(this.bootstrap, `${this.id}.counts`)
      return counts.length >= this.#words.length
    })
    expect(vocabulary.flatMap((word) => counts.filter((count) => count.startsWith(`${word} `)))).toEqual(
      vocabulary.flatMap((word) => Array.from({ length: this.countOf(word) }, (_, index) => `${word} ${index + 1}`))
    )
  }

  /** Waits until the group is in the given state with `memberCount` members, and returns its description. */
  reaches(state: string, memberCount: number) {
    let last: unknown
    const request = { groupIds: [this.id], includeAuthorizedOperations: false }
    const check = async () => {
      const responses = await this.#atEachBroker((client) => client.request(StreamsGroupDescribeApi, 0, request))
      const groups = (last = responses.flatMap((response) => response.groups))
      return groups.find(({ groupState, members }) => groupState === state && members.length === memberCount)
    }
    return until(`${this.id} is ${state} with ${memberCount} members`, check, WAIT_MS).catch((cause: Error) => {
      throw new Error(`${cause.message}: ${JSON.stringify(last)}`, { cause })
    })
  }

  async coordinator(): Promise<number> {
    const [response] = await this.#atEachBroker((client) =>
      client.request(FindCoordinatorApi, 3, { key: this.id, keyType: 0 })
    )
    return response!.nodeId
  }

  /** Skips the brokers that are down. */
  async #atEachBroker<Value>(use: (client: RawClient) => Promise<Value>): Promise<Value[]> {
    const values: Value[] = []
    for (const address of this.bootstrap.split(',')) {
      const client = await rawClient(Number(address.split(':')[1])).catch(() => undefined)
      if (client !== undefined) values.push(await use(client).finally(() => client.close()))
    }
    return values
  }
}
