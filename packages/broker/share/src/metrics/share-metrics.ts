import { defineMetrics } from '@gregor/base'

const labels = ['group', 'topic'] as const

/** Metrics that also exist in Kafka use the usual JMX exporter names, but they are summed per topic. */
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
    help: 'Milliseconds that a leader takes to load the state of a share partition.'
  },
  readTime: {
    name: 'kafka_server_sharepartitionmetrics_fetchlocktimems',
    type: 'summary',
    help: 'Milliseconds that a share fetch holds the fetch lock on a partition. Other fetches skip the partition during that time.'
  },
  lockTimeouts: {
    name: 'kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total',
    type: 'counter',
    help: 'Records whose lock expired before they were acknowledged.',
    labels
  },
  inFlightRecords: {
    name: 'kafka_server_sharepartitionmetrics_inflightmessagecount',
    type: 'gauge',
    help: 'In-flight records, which the leader has read for a share group but which have not been completed yet.',
    labels
  },
  inFlightBatches: {
    name: 'kafka_server_sharepartitionmetrics_inflightbatchcount',
    type: 'gauge',
    help: 'Number of offset ranges that the leader uses to track in-flight records.',
    labels
  },
  backoffRecords: {
    name: 'kafka_server_sharepartitionmetrics_redeliverydelayedrecordcount',
    type: 'gauge',
    help: 'Records in backoff before their next delivery attempt.',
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
    help: 'Number of records in a share group, by state: acquired, available, scheduled, backoff, blocked (waiting for an earlier record with the same key) or archiving (waiting to be written to the dead-letter topic).',
    labels: [...labels, 'state']
  },
  stalled: {
    name: 'gregor_share_stalled_partitions',
    type: 'gauge',
    help: 'Partitions where new records cannot be delivered to a share group, by cause: locks, waiting-records, memory, large-batch or coordinator.',
    labels: [...labels, 'reason']
  },
  unanswered: {
    name: 'gregor_share_unanswered_deliveries_total',
    type: 'counter',
    help: 'Deliveries that ended without a result from the worker, by cause: lock-expired, disconnected or leader-changed. Such a record may be processed twice, or out of key order.',
    labels: [...labels, 'cause']
  },
  lastTries: {
    name: 'gregor_share_last_deliveries_total',
    type: 'counter',
    help: 'Records whose delivery count reached the delivery limit.',
    labels
  },
  givenUp: {
    name: 'gregor_share_given_up_records_total',
    type: 'counter',
    help: 'Records that a share group gave up on, by cause: rejected, delivery-limit, expired, unreadable-time (a time header cannot be read), beyond-retention (the delay exceeds retention) or deleted (removed from the topic before completion).',
    labels: [...labels, 'cause']
  },
  deadLetters: {
    name: 'gregor_share_dead_letters_total',
    type: 'counter',
    help: 'Dead letters that were written or dropped. A dead letter is dropped if the dead-letter topic cannot accept it.',
    labels: [...labels, 'outcome']
  }
})
