import { defineMetrics, type MetricDefinition } from '@gregor/base'

const labels = ['topic']
const counter = (name: string, help: string): MetricDefinition => ({
  name: `kafka_server_brokertopicmetrics_${name}_total`,
  type: 'counter',
  help,
  labels
})
const gauge = (name: string, help: string): MetricDefinition => ({
  name: `kafka_server_brokertopicmetrics_${name}`,
  type: 'gauge',
  help,
  labels
})

const percent = (name: string, help: string): MetricDefinition => ({
  name: `kafka_log_remote_remotelogmanager_${name}`,
  type: 'gauge',
  help: `${help} Only partitions with that limit have a series, up to metrics.partitions.max.`,
  labels: ['topic', 'partition']
})

/** The metrics of tiered storage, from the leaders of partitions. Those that Kafka has too are named as by its usual JMX exporter rules. */
export const tierMetrics = defineMetrics({
  copyBytes: counter('remotecopybytes', 'Bytes of records that were uploaded to the bucket.'),
  copyRequests: counter('remotecopyrequests', 'Uploads that were begun.'),
  copyErrors: counter('remotecopyerrors', 'Uploads that failed.'),
  fetchBytes: counter('remotefetchbytes', 'Bytes of records that consumers got from the bucket, or from its cache.'),
  fetchErrors: counter('remotefetcherrors', 'Reads from the bucket that failed.'),
  deleteRequests: counter('remotedeleterequests', 'Deletions of objects that were begun.'),
  deleteErrors: counter('remotedeleteerrors', 'Deletions of objects that failed.'),
  copyLagBytes: gauge('remotecopylagbytes', 'Bytes of closed segments that the bucket lacks.'),
  copyLagSegments: gauge('remotecopylagsegments', 'Closed segments that the bucket lacks.'),
  deleteLagBytes: gauge('remotedeletelagbytes', 'Bytes of objects that are to be deleted.'),
  deleteLagSegments: gauge('remotedeletelagsegments', 'Objects that are to be deleted.'),
  sizeBytes: gauge('remotelogsizebytes', 'Bytes of records in the bucket.'),
  objects: gauge('remotelogmetadatacount', 'Segments in the bucket.'),
  fetchRequests: {
    name: 'kafka_server_brokertopicmetrics_remotefetchrequests_total',
    type: 'counter',
    help: 'Requests for records or footers that were sent to the bucket.'
  },
  failing: {
    name: 'gregor_tier_failing_partitions',
    type: 'gauge',
    help: 'Partitions whose last list, upload, delete or read in the bucket has failed.',
    labels: ['activity']
  },
  causes: {
    name: 'gregor_tier_failure_causes',
    type: 'gauge',
    help: 'The same partitions by cause: unavailable, forbidden, full, no-bucket, missing or other.',
    labels: ['cause']
  },
  behindSeconds: {
    name: 'gregor_tier_uploads_behind_seconds',
    type: 'gauge',
    help: 'For how long a partition of the topic has had closed segments that wait for their upload, without a break.',
    labels
  },
  retentionPercent: percent('retentionsizeinpercent', 'The size in both tiers, in percent of retention.bytes.'),
  localRetentionPercent: percent('localretentionsizeinpercent', 'The local size, in percent of local.retention.bytes.'),
  cacheBytes: { name: 'gregor_tier_cache_bytes', type: 'gauge', help: 'Bytes from the bucket in the cache on disk.' }
})
