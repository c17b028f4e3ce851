import { defineMetrics, type Counter, type Metrics, type PartitionIndex } from '@gregor/base'

const byPartition = ['topic', 'partition'] as const

/**
 * Metric names follow the common Prometheus exporter rules for Kafka, so that existing dashboards and alerts work. As
 * in Kafka, each per-topic metric also has an unlabeled series with the total for all topics.
 */
export const replicationMetrics = defineMetrics({
  leaderCount: {
    name: 'kafka_server_replicamanager_leadercount',
    type: 'gauge',
    help: 'Partitions that this broker leads.'
  },
  partitionCount: {
    name: 'kafka_server_replicamanager_partitioncount',
    type: 'gauge',
    help: 'Partitions with a replica on this broker.'
  },
  offlineReplicaCount: {
    name: 'kafka_server_replicamanager_offlinereplicacount',
    type: 'gauge',
    help: 'Replicas that this broker cannot use because their disk failed.'
  },
  underReplicatedPartitions: {
    name: 'kafka_server_replicamanager_underreplicatedpartitions',
    type: 'gauge',
    help: 'Under-replicated partitions that this broker leads. Replicas that are being added by a reassignment are not counted.'
  },
  underMinIsrPartitionCount: {
    name: 'kafka_server_replicamanager_underminisrpartitioncount',
    type: 'gauge',
    help: 'Partitions led by this broker whose ISR does not satisfy min.insync.replicas or min.insync.racks. These partitions reject writes with acks=all.'
  },
  atMinIsrPartitionCount: {
    name: 'kafka_server_replicamanager_atminisrpartitioncount',
    type: 'gauge',
    help: 'Partitions that this broker leads and that have exactly min.insync.replicas in-sync replicas.'
  },
  isrShrinks: {
    name: 'kafka_server_replicamanager_isrshrinks_total',
    type: 'counter',
    help: 'ISR removals that this broker requested while it was the leader.'
  },
  isrExpands: {
    name: 'kafka_server_replicamanager_isrexpands_total',
    type: 'counter',
    help: 'ISR additions that this broker requested while it was the leader.'
  },
  failedIsrUpdates: {
    name: 'kafka_server_replicamanager_failedisrupdates_total',
    type: 'counter',
    help: 'ISR changes that the controller rejected or did not respond to.'
  },
  bytesIn: {
    name: 'kafka_server_brokertopicmetrics_bytesin_total',
    type: 'counter',
    help: 'Bytes of record batches appended for producers.',
    labels: ['topic']
  },
  messagesIn: {
    name: 'kafka_server_brokertopicmetrics_messagesin_total',
    type: 'counter',
    help: 'Records appended on behalf of producers.',
    labels: ['topic']
  },
  bytesOut: {
    name: 'kafka_server_brokertopicmetrics_bytesout_total',
    type: 'counter',
    help: 'Bytes of record batches read by consumers.',
    labels: ['topic']
  },
  bytesRejected: {
    name: 'kafka_server_brokertopicmetrics_bytesrejected_total',
    type: 'counter',
    help: 'Bytes of record batches that were rejected because they are too large.',
    labels: ['topic']
  },
  conversions: {
    name: 'kafka_server_brokertopicmetrics_producemessageconversions_total',
    type: 'counter',
    help: "Records that this broker recompressed because the topic's compression.type differs from the producer's codec.",
    labels: ['topic']
  },
  produceRequests: {
    name: 'kafka_server_brokertopicmetrics_totalproducerequests_total',
    type: 'counter',
    help: 'Partition entries in produce requests. Each entry can carry one batch.',
    labels: ['topic']
  },
  fetchRequests: {
    name: 'kafka_server_brokertopicmetrics_totalfetchrequests_total',
    type: 'counter',
    help: 'Number of partition reads performed for consumer fetch requests.',
    labels: ['topic']
  },
  failedProduces: {
    name: 'kafka_server_brokertopicmetrics_failedproducerequests_total',
    type: 'counter',
    help: 'Produced batches that failed or were rejected. This excludes errors that are caused by the client (such as an oversized batch) and errors that the client handles on its own (such as a leader change).',
    labels: ['topic']
  },
  failedFetches: {
    name: 'kafka_server_brokertopicmetrics_failedfetchrequests_total',
    type: 'counter',
    help: 'Partitions whose log could not be read for a consumer.',
    labels: ['topic']
  },
  replicationBytesIn: {
    name: 'kafka_server_brokertopicmetrics_replicationbytesin_total',
    type: 'counter',
    help: 'Bytes of record batches copied from leaders.'
  },
  replicationBytesOut: {
    name: 'kafka_server_brokertopicmetrics_replicationbytesout_total',
    type: 'counter',
    help: 'Bytes of record batches pushed to followers.'
  },
  reassigningPartitions: {
    name: 'kafka_server_replicamanager_reassigningpartitions',
    type: 'gauge',
    help: 'Partitions led by this broker that are being reassigned.'
  },
  reassignmentBytesIn: {
    name: 'kafka_server_brokertopicmetrics_reassignmentbytesin_total',
    type: 'counter',
    help: 'Bytes copied from leaders for replicas that are moving to this broker. Also counted in replicationbytesin.'
  },
  reassignmentBytesOut: {
    name: 'kafka_server_brokertopicmetrics_reassignmentbytesout_total',
    type: 'counter',
    help: 'Bytes pushed to replicas that are moving to other brokers. Also counted in replicationbytesout.'
  },
  leaderThrottledRate: {
    name: 'kafka_server_leaderreplication_byte_rate',
    type: 'gauge',
    help: 'Bytes per second sent to followers, subject to leader.replication.throttled.rate.'
  },
  followerThrottledRate: {
    name: 'kafka_server_followerreplication_byte_rate',
    type: 'gauge',
    help: 'Bytes per second copied from leaders, subject to follower.replication.throttled.rate.'
  },
  delayedOperations: {
    name: 'kafka_server_delayedoperationpurgatory_numdelayedoperations',
    type: 'gauge',
    help: 'Number of delayed requests. A Produce request waits for its records to be committed, a Fetch request waits for new records, and a DeleteRecords request waits for followers.',
    labels: ['delayedOperation']
  },
  purgatorySize: {
    name: 'kafka_server_delayedoperationpurgatory_purgatorysize',
    type: 'gauge',
    help: 'Always equal to numdelayedoperations, because completed requests are removed immediately.',
    labels: ['delayedOperation']
  },
  maxLag: {
    name: 'kafka_server_replicafetchermanager_maxlag',
    type: 'gauge',
    help: 'Largest lag of a follower, in records. Unlike in Kafka, the leader reports this metric, not the follower.',
    labels: ['clientId']
  },
  partitionUnderReplicated: {
    name: 'kafka_cluster_partition_underreplicated',
    type: 'gauge',
    help: 'The value is 1 on the leader of an under-replicated partition. Replicas that are being added by a reassignment are not counted.',
    labels: byPartition
  },
  partitionUnderMinIsr: {
    name: 'kafka_cluster_partition_underminisr',
    type: 'gauge',
    help: 'The value is 1 on the leader of a partition that has fewer in-sync replicas than min.insync.replicas.',
    labels: byPartition
  },
  partitionAtMinIsr: {
    name: 'kafka_cluster_partition_atminisr',
    type: 'gauge',
    help: 'The value is 1 on the leader of a partition that has exactly min.insync.replicas in-sync replicas.',
    labels: byPartition
  },
  partitionReplicas: {
    name: 'kafka_cluster_partition_replicascount',
    type: 'gauge',
    help: 'Number of replicas of a partition. Reported by the leader; other brokers report 0.',
    labels: byPartition
  },
  partitionInSync: {
    name: 'kafka_cluster_partition_insyncreplicascount',
    type: 'gauge',
    help: 'Number of in-sync replicas of a partition. Reported by the leader; other brokers report 0.',
    labels: byPartition
  },
  partitionStableLag: {
    name: 'kafka_cluster_partition_laststableoffsetlag',
    type: 'gauge',
    help: 'Number of records between the last stable offset and the high watermark. These records are held back by open transactions. Reported by the leader.',
    labels: byPartition
  },
  blockedOffset: {
    name: 'gregor_replication_blocked_offset',
    type: 'gauge',
    help: 'The last stable offset of a partition in which an open transaction blocks read_committed consumers. Each leader reports the 100 partitions whose last stable offset has been stuck the longest, regardless of metrics.partitions.max.',
    labels: byPartition
  },
  followerLag: {
    name: 'gregor_replication_follower_lag_records',
    type: 'gauge',
    help: 'Largest lag of a follower, in records, among the partitions that this broker leads.',
    labels: ['follower']
  },
  followerExistingLag: {
    name: 'gregor_replication_follower_existing_lag_records',
    type: 'gauge',
    help: 'Like gregor_replication_follower_lag_records, but without the replicas that are being added by a reassignment.',
    labels: ['follower']
  },
  windowBytes: {
    name: 'gregor_replication_stream_window_bytes',
    type: 'gauge',
    help: 'Unacknowledged bytes that were pushed to a follower. The leader pauses when this value reaches replica.fetch.response.max.bytes.',
    labels: ['follower']
  },
  catchingUp: {
    name: 'gregor_replication_stream_partitions_catching_up',
    type: 'gauge',
    help: 'Partitions in which a follower is catching up from disk, because the records that it needs are no longer in memory.',
    labels: ['follower']
  },
  followerBytesOut: {
    name: 'gregor_replication_follower_read_bytes_total',
    type: 'counter',
    help: 'Bytes of record batches that this broker, acting as a follower, has served to consumers in the same rack (replica.selector.class).'
  },
  catchUpBytesLeft: {
    name: 'gregor_replication_catchup_bytes_left',
    type: 'gauge',
    help: 'Approximate lag of a follower in bytes, summed over the partitions that this broker leads. Only partitions in which the follower is out of sync are counted.',
    labels: ['follower']
  },
  catchUpBytes: {
    name: 'gregor_replication_catchup_bytes_total',
    type: 'counter',
    help: 'Bytes of record batches pushed to followers that are not in sync.'
  },
  catchUpLimit: {
    name: 'gregor_replication_catchup_limit_bytes',
    type: 'gauge',
    help: 'Current limit in bytes per second for out-of-sync followers that are catching up, excluding new records. It is at most replica.catchup.max.bytes.per.second. The broker lowers the limit if the catch-up traffic is slowing down producers.'
  },
  partitionsLeftOut: {
    name: 'gregor_replication_partitions_without_series',
    type: 'gauge',
    help: 'Number of replicas that have no per-partition series because of metrics.partitions.max.'
  }
})

/** The counters of one topic, looked up once. Each counter also increments the total for all topics. */
export type TopicMeters = Readonly<Record<TopicCounterName, Counter>>

export interface ReplicationMeters {
  readonly isrShrinks: Counter
  readonly isrExpands: Counter
  readonly failedIsrUpdates: Counter
  readonly replicationBytesIn: Counter
  readonly replicationBytesOut: Counter
  readonly followerBytesOut: Counter
  readonly reassignmentBytesIn: Counter
  readonly reassignmentBytesOut: Counter
  readonly catchUpBytes: Counter
  topic(name: string): TopicMeters
  removeTopic(name: string): void
  removePartition(topic: string, partition: PartitionIndex): void
}

const topicCounters = {
  bytesIn: replicationMetrics.bytesIn,
  messagesIn: replicationMetrics.messagesIn,
  bytesOut: replicationMetrics.bytesOut,
  bytesRejected: replicationMetrics.bytesRejected,
  conversions: replicationMetrics.conversions,
  produceRequests: replicationMetrics.produceRequests,
  fetchRequests: replicationMetrics.fetchRequests,
  failedProduces: replicationMetrics.failedProduces,
  failedFetches: replicationMetrics.failedFetches
}

export const partitionGauges = {
  underReplicated: replicationMetrics.partitionUnderReplicated,
  underMinIsr: replicationMetrics.partitionUnderMinIsr,
  atMinIsr: replicationMetrics.partitionAtMinIsr,
  replicas: replicationMetrics.partitionReplicas,
  inSync: replicationMetrics.partitionInSync,
  stableLag: replicationMetrics.partitionStableLag
}

export function createMeters(metrics: Metrics): ReplicationMeters {
  const allTopics = topicMeters((definition) => metrics.counter(definition))
  /** All replicas of a topic share its counters. */
  const byTopic = new Map<string, TopicMeters>()
  const create = (topic: string): TopicMeters =>
    topicMeters((definition, name) => new CounterPair(allTopics[name], metrics.counter(definition, { topic })))
  return {
    isrShrinks: metrics.counter(replicationMetrics.isrShrinks),
    isrExpands: metrics.counter(replicationMetrics.isrExpands),
    failedIsrUpdates: metrics.counter(replicationMetrics.failedIsrUpdates),
    replicationBytesIn: metrics.counter(replicationMetrics.replicationBytesIn),
    replicationBytesOut: metrics.counter(replicationMetrics.replicationBytesOut),
    followerBytesOut: metrics.counter(replicationMetrics.followerBytesOut),
    reassignmentBytesIn: metrics.counter(replicationMetrics.reassignmentBytesIn),
    reassignmentBytesOut: metrics.counter(replicationMetrics.reassignmentBytesOut),
    catchUpBytes: metrics.counter(replicationMetrics.catchUpBytes),
    topic: (topic) => {
      const known = byTopic.get(topic) ?? create(topic)
      byTopic.set(topic, known)
      return known
    },
    removeTopic: (topic) => {
      byTopic.delete(topic)
      for (const counter of Object.values(topicCounters)) metrics.remove(counter, { topic })
    },
    removePartition: (topic, partition) => {
      const labels = { topic, partition: String(partition) }
      for (const gauge of Object.values(partitionGauges)) metrics.remove(gauge, labels)
    }
  }
}

type TopicCounterName = keyof typeof topicCounters

function topicMeters(
  counter: (definition: (typeof topicCounters)[TopicCounterName], name: TopicCounterName) => Counter
): TopicMeters {
  const names = Object.keys(topicCounters) as TopicCounterName[]
  return Object.fromEntries(names.map((name) => [name, counter(topicCounters[name], name)])) as TopicMeters
}

class CounterPair implements Counter {
  readonly #one: Counter
  readonly #other: Counter

  constructor(one: Counter, other: Counter) {
    this.#one = one
    this.#other = other
  }

  inc(by?: number): void {
    this.#one.inc(by)
    this.#other.inc(by)
  }
}
