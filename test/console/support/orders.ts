import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import type { LocalCluster } from '@gregor/server'
import { ADMIN_TIMEOUT_MS, fetchOffsets, kafkaClient, sendByPartition, withAdmin } from '../../support/clients/kafka.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

/** Contains markup, a right-to-left override, and the characters that are special in URLs and shells. */
export const hostileName = `<img src=x onerror=alert(1)>/../?#%'\u202E`
export const hostileNameShown = /<img src=x onerror=alert\(1\)>\/\.\.\/\?#%'[^\u202E]/

/** The topic `orders` with two partitions of ten records. Record n was written 10 - n hours ago. */
export class Orders {
  readonly #cluster: LocalCluster
  readonly #nowMs = Date.now()
  readonly #clients = new Map<number, Promise<RawClient>>()

  static async create(cluster: LocalCluster): Promise<Orders> {
    const orders = new Orders(cluster)
    const kafka = kafkaClient(cluster.bootstrap)
    const topics = [{ topic: 'orders', numPartitions: 2 }]
    await withAdmin(kafka, (admin) => admin.createTopics({ topics, timeout: ADMIN_TIMEOUT_MS }))
    const messages = [0, 1].flatMap((partition) =>
      Array.from({ length: 10 }, (_, n) => ({
        partition,
        key: `customer-${n}`,
        value: `{"order":${n},"note":"<b>rush</b>"}`,
        timestamp: String(orders.timeOf(n))
      }))
    )
    const producer = kafka.producer()
    await producer.connect()
    await sendByPartition(producer, { topic: 'orders', messages })
    await producer.disconnect()
    return orders
  }

  private constructor(cluster: LocalCluster) {
    this.#cluster = cluster
  }

  timeOf(offset: number): number {
    return this.#nowMs - (10 - offset) * 3_600_000
  }

  /** Commits `offsets[i]` for partition i. */
  async commit(groupId: string, offsets: readonly number[], name = 'orders'): Promise<void> {
    const partitions = offsets.map((committedOffset, partitionIndex) => ({
      partitionIndex,
      committedOffset,
      committedMetadata: ''
    }))
    const message = { groupId, memberId: '', topics: [{ name, topicId: ZERO_TOPIC_ID, partitions }] }
    await until(`${groupId} has committed`, async () => {
      const { topics } = await (await this.coordinator(groupId)).request(OffsetCommitApi, 8, message)
      return topics[0]!.partitions.every(({ errorCode }) => errorCode === ErrorCode.NONE)
    })
  }

  /** Adds a KIP-848 member that subscribes to a topic, but never looks up an offset, fetches or commits. */
  async join(groupId: string, topic: string): Promise<void> {
    const member = { groupId, memberId: 'idle', memberEpoch: 0, rebalanceTimeoutMs: 600_000, topicPartitions: [] }
    await until(`${groupId} has a member`, async () => {
      const request = { ...member, subscribedTopicNames: [topic] }
      const { errorCode } = await (await this.coordinator(groupId)).request(ConsumerGroupHeartbeatApi, 1, request)
      return errorCode === ErrorCode.NONE
    })
  }

  /** Returns the committed offsets as a Kafka client sees them. -1 means that no offset is committed. */
  async offsets(groupId: string): Promise<number[]> {
    const [topic] = await withAdmin(kafkaClient(this.#cluster.bootstrap), (admin) =>
      fetchOffsets(admin, groupId, ['orders'])
    )
    return topic!.partitions.toSorted((a, b) => a.partition - b.partition).map(({ offset }) => Number(offset))
  }

  coordinator(group: string): Promise<RawClient> {
    return until(`${group} has a coordinator`, async () => {
      const { coordinators } = await (
        await this.client()
      ).request(FindCoordinatorApi, 4, { keyType: 0, coordinatorKeys: [group] })
      return coordinators[0]!.errorCode === ErrorCode.NONE ? this.client(coordinators[0]!.port) : undefined
    })
  }

  /** The returned connection is closed when the broker stops. */
  client(port = this.#cluster.layout.brokers[0]!.kafkaPort): Promise<RawClient> {
    if (!this.#clients.has(port)) this.#clients.set(port, rawClient(port))
    return this.#clients.get(port)!
  }
}
