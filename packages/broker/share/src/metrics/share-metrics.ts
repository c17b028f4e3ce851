import { defineMetrics } from '@gregor/base'

const labels = ['group', 'topic'] as const

/**
 * The metrics of share groups at the leaders of partitions. Those that Kafka has too are named as by its usual JMX exporter rules,
 * but are summed over the partitions of a topic.
 */
export const shareMetrics = defineMetrics({
  acknowledgements: {
    name: 'kafka_server_sharegroupmetrics_recordacknowledgements_total',
    type: 'counter',
    help: 'Records that members of share groups have acknowledged: Accept, Release, Reject or Renew.',
    labels: ['acktype']
  },
  loadTime: {
    name: 'kafka_server_sharegroupmetrics_partitionloadtimems',
    type: 'summary',
    help: 'Milliseconds that a leader needs to load the state of a partition in a share group.'
  },
  readTime: {
    name: 'kafka_server_sharepartitionmetrics_fetchlocktimems',
    type: 'summary',
    help: 'Milliseconds for which one fetch of a share group reads a partition, while the others leave it out.'
  },
  lockTimeouts: {
    name: 'kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total',
    type: 'counter',
    help: 'Records whose lock ran out before they were acknowledged.',
    labels
  },
  inFlightRecords: {
    name: 'kafka_server_sharepartitionmetrics_inflightmessagecount',
    type: 'gauge',
    help: 'Records that the leader has read for a share group and that are not done.',
    labels
  },
  inFlightBatches: {
    name: 'kafka_server_sharepartitionmetrics_inflightbatchcount',
    type: 'gauge',
    help: 'The ranges in which the leader keeps those records.',
    labels
  },
  backoffRecords: {
    name: 'kafka_server_sharepartitionmetrics_redeliverydelayedrecordcount',
    type: 'gauge',
    help: 'Records that pause before another try.',
    labels
  },
  sessions: {
    name: 'kafka_server_sharesessioncache_sharesessionscount',
    type: 'gauge',
    help: 'Members of share groups that fetch from this broker.'
  },
  sessionPartitions: {
    name: 'kafka_server_sharesessioncache_sharepartitionscount',
    type: 'gauge',
    help: 'Partitions in all share sessions.'
  },
  records: {
    name: 'gregor_share_records',
    type: 'gauge',
    help: 'Records of a share group by their state: acquired, available, scheduled, backoff, blocked by their key, or archiving for the dead-letter topic.',
    labels: [...labels, 'state']
  },
  stalled: {
    name: 'gregor_share_stalled_partitions',
    type: 'gauge',
    help: 'Partitions in which a share group gets no new records, because of locks, waiting-records, memory or its coordinator.',
    labels: [...labels, 'reason']
  },
  lastTries: {
    name: 'gregor_share_last_deliveries_total',
    type: 'counter',
    help: 'Records that were delivered for the last time that the limit allows.',
    labels
  },
  givenUp: {
    name: 'gregor_share_given_up_records_total',
    type: 'counter',
    help: 'Records that a share group has given up: rejected, delivery-limit, expired, unreadable-time in a header, a delay beyond-retention, or deleted from the topic before they were done.',
    labels: [...labels, 'cause']
  },
  deadLetters: {
    name: 'gregor_share_dead_letters_total',
    type: 'counter',
    help: 'Dead letters that were written, or dropped because their topic cannot take them.',
    labels: [...labels, 'outcome']
  }
})
