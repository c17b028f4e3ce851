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
  help: `${help} Reported only for partitions that have this limit, and for at most metrics.partitions.max partitions.`,
  labels: ['topic', 'partition']
})

/** The metrics that partition leaders report. Those that also exist in Kafka use the usual JMX exporter names. */
export const tierMetrics = defineMetrics({
  copyBytes: counter('remotecopybytes', 'Bytes of records that were uploaded to the bucket.'),
  copyRequests: counter('remotecopyrequests', 'Uploads started.'),
  copyErrors: counter('remotecopyerrors', 'Uploads that failed.'),
  fetchBytes: counter('remotefetchbytes', 'Bytes of records served to consumers from the bucket or its cache.'),
  fetchErrors: counter('remotefetcherrors', 'Failed attempts to read from the bucket.'),
  deleteRequests: counter('remotedeleterequests', 'Object deletions that were started.'),
  deleteErrors: counter('remotedeleteerrors', 'Object deletions that failed.'),
  copyLagBytes: gauge('remotecopylagbytes', 'Bytes of closed segments not yet uploaded to the bucket.'),
  copyLagSegments: gauge('remotecopylagsegments', 'Closed segments not yet uploaded to the bucket.'),
  deleteLagBytes: gauge('remotedeletelagbytes', 'Total size in bytes of the objects that are waiting to be deleted.'),
  deleteLagSegments: gauge('remotedeletelagsegments', 'Objects pending deletion.'),
  sizeBytes: gauge('remotelogsizebytes', 'Bytes of records in the bucket.'),
  objects: gauge('remotelogmetadatacount', 'Segments in the bucket.'),
  fetchRequests: {
    name: 'kafka_server_brokertopicmetrics_remotefetchrequests_total',
    type: 'counter',
    help: 'Requests sent to the bucket to read records or footers.'
  },
  failing: {
    name: 'gregor_tier_failing_partitions',
    type: 'gauge',
    help: 'Partitions whose most recent bucket operation (list, upload, delete or read) failed.',
    labels: ['activity']
  },
  causes: {
    name: 'gregor_tier_failure_causes',
    type: 'gauge',
    help: 'Partitions with a failed bucket operation, by cause: unavailable, forbidden, full, no-bucket, missing or other.',
    labels: ['cause']
  },
  behindSeconds: {
    name: 'gregor_tier_uploads_behind_seconds',
    type: 'gauge',
    help: 'How long a partition of the topic has had an upload backlog. The backlog consists of closed segments that are not yet uploaded.',
    labels
  },
  retentionPercent: percent(
    'retentionsizeinpercent',
    'Combined local and remote size, as a percentage of retention.bytes.'
  ),
  localRetentionPercent: percent(
    'localretentionsizeinpercent',
    'Local size, as a percentage of local.retention.bytes.'
  ),
  cacheBytes: { name: 'gregor_tier_cache_bytes', type: 'gauge', help: 'Bytes of bucket data in the disk cache.' }
})
