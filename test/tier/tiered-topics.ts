import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { listAll } from '@gregor/s3'
import { parseObject, type TierObject } from '@gregor/tier/core/object-keys'
import type { TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { type RawClient, rawClient } from '../support/clients/raw-client.ts'
import type { TestStore } from '../support/servers/seaweed.ts'
import { until } from '../support/until.ts'

type Configs = Readonly<Record<string, string | number | boolean>>

/** The special timestamp values that ListOffsets accepts. */
const specs = { start: -2, localStart: -4, lastTiered: -5, end: -1 }

/** A client-side view of a topic whose segments are uploaded to the bucket. */
export class TieredTopic {
  readonly name: string
  readonly #cluster: TestCluster
  readonly #store: TestStore
  #id = ''

  constructor(cluster: TestCluster, store: TestStore, name: string) {
    this.#cluster = cluster
    this.#store = store
    this.name = name
  }

  /** `replicas` has the replica list of each partition. */
  async create(replicas: readonly number[][], configs: Configs): Promise<this> {
    const configEntries = Object.entries({ 'remote.storage.enable': true, 'retention.ms': -1, ...configs }).map(
      ([name, value]) => ({ name, value: String(value) })
    )
    const replicaAssignment = replicas.map((ids, partition) => ({ partition, replicas: ids }))
    await withAdmin(kafkaClient(this.#cluster.bootstrap), (admin) =>
      admin.createTopics({ topics: [{ topic: this.name, replicaAssignment, configEntries }], waitForLeaders: false })
    )
    this.#id = (await this.#metadata()).topicId
    await this.offset('end')
    return this
  }

  async set(configs: Configs): Promise<void> {
    const changes = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value: String(value) }))
    const resources = [{ resourceType: 2, resourceName: this.name, configs: changes }]
    await this.#ask(`${this.name} takes ${JSON.stringify(configs)}`, async (client) => {
      const { responses } = await client.request(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
      return responses[0]!.errorCode === ErrorCode.NONE
    })
  }

  async offset(which: keyof typeof specs, partitionIndex = 0): Promise<number> {
    const topics = [{ name: this.name, partitions: [{ partitionIndex, timestamp: specs[which] }] }]
    const found = await this.#ask(`a leader tells the ${which} of ${this.name}`, async (client) => {
      const response = await client.request(ListOffsetsApi, 9, {
        replicaId: -1,
        isolationLevel: 0,
        topics,
        timeoutMs: 0
      })
      return response.topics[0]!.partitions.find(({ errorCode }) => errorCode === ErrorCode.NONE)
    })
    return found.offset
  }

  async partitions(): Promise<readonly { readonly leaderId: number; readonly isrNodes: readonly number[] }[]> {
    return (await this.#metadata()).partitions.toSorted((one, other) => one.partitionIndex - other.partitionIndex)
  }

  /** Returns the keys of all of the topic's objects in the bucket. */
  async keys(): Promise<string[]> {
    return (await listAll(this.#store.bucket, '')).map(({ key }) => key).filter((key) => key.includes(this.#id))
  }

  async objects(): Promise<TierObject[]> {
    const all = await listAll(this.#store.bucket, '')
    return all.filter(({ key }) => key.includes(this.#id)).flatMap((listed) => parseObject(listed) ?? [])
  }

  #metadata() {
    const topics = [{ topicId: ZERO_TOPIC_ID, name: this.name }]
    return this.#ask(`a broker knows ${this.name}`, async (client) => {
      const response = await client.request(MetadataApi, 12, { topics, allowAutoTopicCreation: false })
      return response.topics.find(({ errorCode }) => errorCode === ErrorCode.NONE)
    })
  }

  /** Tries each broker in turn until one of them returns a value. */
  #ask<Value>(what: string, ask: (client: RawClient) => Promise<Value>): Promise<NonNullable<Value>> {
    const { brokers } = this.#cluster.layout
    let turn = 0
    const askNext = async (): Promise<Value> => {
      const client = await rawClient(brokers[turn++ % brokers.length]!.kafkaPort)
      return ask(client).finally(() => client.close())
    }
    return until(what, () => askNext().catch(() => undefined), 60_000)
  }
}
