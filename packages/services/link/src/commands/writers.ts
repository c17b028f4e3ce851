import { atLeaders, byTopic, type ClientContext, type TopicPartition, unlessFailed } from '@gregor/client'
import { DescribeProducersApi, type ProducerState } from '@gregor/protocol/messages/describe-producers'
import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'

export type PartitionProducer = TopicPartition & ProducerState

/** Allows for the difference between a producer's clock and this broker's. */
const CLOCK_SKEW_MS = 2000

/** Returns the idempotent producers of the partitions. A cluster before Kafka 2.8 (KIP-664) reports none. */
export async function producersOf({ cluster }: ClientContext, partitions: readonly TopicPartition[]) {
  const found: PartitionProducer[] = []
  const ask = atLeaders(cluster, partitions, async (leader, led) => {
    const topics = byTopic(led).map(({ name, items }) => ({
      name,
      partitionIndexes: items.map((one) => one.partition)
    }))
    for (const { name: topic, partitions: all } of (await leader.request(DescribeProducersApi, { topics })).topics)
      for (const { partitionIndex: partition, activeProducers } of all)
        for (const producer of activeProducers) found.push({ topic, partition, ...producer })
  })
  await unlessFailed(ask)
  return found
}

/** Names the producers that have an open transaction in the partitions, or have written to them since `sinceMs`. */
export async function nameWriters(source: ClientContext, partitions: readonly TopicPartition[], sinceMs: number) {
  const active = (await producersOf(source, partitions)).filter(
    ({ lastTimestamp, currentTxnStartOffset }) => currentTxnStartOffset >= 0 || lastTimestamp >= sinceMs - CLOCK_SKEW_MS
  )
  const ids = [...new Set(active.map(({ producerId }) => producerId))]
  if (ids.length === 0) return []
  const { cluster } = source
  const listings = await Promise.all(
    Array.from((await cluster.brokers()).keys(), (id) =>
      unlessFailed(
        cluster
          .broker(id)
          .then((broker) => broker.request(ListTransactionsApi, { stateFilters: [], producerIdFilters: ids }))
      )
    )
  )
  const transactions = listings.flatMap((listing) => listing?.transactionStates ?? [])
  return ids.map((id) => {
    const transactionalId = transactions.find(({ producerId }) => producerId === id)?.transactionalId
    return transactionalId === undefined ? `producer ${id}` : `producer ${id} (transactional id ${transactionalId})`
  })
}
