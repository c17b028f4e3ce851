import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import type { Admin, Kafka, Message, Producer } from 'kafkajs'
import { kafkaClient } from './kafka.ts'
import { type RawClient, rawClient } from './raw-client.ts'
import { until } from '../until.ts'

type Configs = Readonly<Record<string, string>>

const GROUP_RESOURCE = 32

/** With these broker settings, share groups assign partitions immediately and allow short locks. */
export const quickShareSettings: Configs = {
  'group.share.min.heartbeat.interval.ms': '200',
  'group.share.heartbeat.interval.ms': '200',
  'group.share.min.record.lock.duration.ms': '1000',
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3'
}

/** Sets up topics and share groups without using the clients under test. */
export class Queues {
  readonly kafka: Kafka
  readonly admin: Admin
  readonly #producer: Producer
  readonly #ports: readonly number[]

  constructor(bootstrap: string) {
    this.kafka = kafkaClient(bootstrap)
    this.admin = this.kafka.admin()
    this.#producer = this.kafka.producer()
    this.#ports = bootstrap.split(',').map((address) => Number(address.split(':')[1]))
  }

  async connect(): Promise<void> {
    await Promise.all([this.admin.connect(), this.#producer.connect()])
  }

  async disconnect(): Promise<void> {
    await Promise.all([this.admin.disconnect(), this.#producer.disconnect()])
  }

  async createTopic(topic: string, configs: Configs = {}, numPartitions = 1): Promise<void> {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
    await this.admin.createTopics({ topics: [{ topic, numPartitions, configEntries }] })
  }

  /**
   * Sets the group's configs and resolves when every broker has them. The group starts at the earliest record unless
   * `configs` specifies otherwise.
   */
  async configureGroup(group: string, configs: Configs = {}): Promise<void> {
    const wanted = { 'share.auto.offset.reset': 'earliest', ...configs }
    const clients = await Promise.all(this.#ports.map(rawClient))
    try {
      await alterGroup(clients[0]!, group, wanted)
      for (const client of clients) await until(`${group} has its configs`, () => hasConfigs(client, group, wanted))
    } finally {
      for (const client of clients) client.close()
    }
  }

  /** Sends one batch per partition. A string is used as the record's value. */
  async send(topic: string, ...records: readonly (string | Message)[]): Promise<void> {
    const messages = records.map((record) => (typeof record === 'string' ? { value: record } : record))
    await this.#producer.send({ topic, messages })
  }
}

async function alterGroup(client: RawClient, resourceName: string, wanted: Configs): Promise<void> {
  const configs = Object.entries(wanted).map(([name, value]) => ({ name, value, configOperation: 0 }))
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName, configs }]
  const { responses } = await client.request(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
  if (responses[0]!.errorCode !== 0) throw new Error(`cannot configure ${resourceName}: ${responses[0]!.errorMessage}`)
}

async function hasConfigs(client: RawClient, resourceName: string, wanted: Configs): Promise<boolean> {
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName, configurationKeys: Object.keys(wanted) }]
  const { results } = await client.request(DescribeConfigsApi, 4, { resources })
  return results[0]!.configs.every(({ name, value }) => wanted[name] === value)
}
