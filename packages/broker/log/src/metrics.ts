import { defineMetrics } from '@gregor/base'

const partition = ['topic', 'partition'] as const

/** The metrics of the log layer. Metrics that also exist in Kafka have the same names as in Kafka's exporter. */
export const logMetrics = defineMetrics({
  size: {
    name: 'kafka_log_log_size',
    type: 'gauge',
    help: 'Size in bytes of a partition on this broker.',
    labels: partition
  },
  startOffset: {
    name: 'kafka_log_log_logstartoffset',
    type: 'gauge',
    help: 'First offset of a partition on this broker.',
    labels: partition
  },
  endOffset: {
    name: 'kafka_log_log_logendoffset',
    type: 'gauge',
    help: 'Log end offset of a partition on this broker: the offset of the next record.',
    labels: partition
  },
  segments: {
    name: 'kafka_log_log_numlogsegments',
    type: 'gauge',
    help: 'Number of segments of a partition on this broker.',
    labels: partition
  },
  flushSeconds: {
    name: 'gregor_log_flush_seconds',
    type: 'histogram',
    help: 'Time from writing a group of batches to a partition until they are durable.',
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5]
  },
  flushTime: {
    name: 'kafka_log_logflushstats_logflushrateandtimems',
    type: 'summary',
    help: 'Time in milliseconds that a group of batches takes to become durable after it is written to a partition.'
  },
  journalCommits: {
    name: 'gregor_log_journal_commits_total',
    type: 'counter',
    help: 'Number of journal syncs. Each sync makes the batches of many partitions in a log dir durable.'
  },
  journalBytes: {
    name: 'gregor_log_journal_bytes_total',
    type: 'counter',
    help: 'Bytes written to the write-ahead journals. Each log directory has one journal.'
  },
  openFiles: { name: 'gregor_log_open_files', type: 'gauge', help: 'Number of open log files.' },
  cacheBytes: {
    name: 'gregor_log_cache_bytes',
    type: 'gauge',
    help: 'Memory used to cache the newest batches of each log.'
  },
  unwrittenBytes: {
    name: 'gregor_log_unwritten_bytes',
    type: 'gauge',
    help: 'Bytes appended to logs but not yet written to their files.'
  },
  freeBytes: {
    name: 'gregor_log_dir_free_bytes',
    type: 'gauge',
    help: 'Free space in bytes on the disk of a log dir.',
    labels: ['dir']
  },
  dirShort: {
    name: 'gregor_log_dir_short',
    type: 'gauge',
    help: 'The value is 1 while a log dir rejects produce requests because its free space is below log.dir.reserved.bytes.',
    labels: ['dir']
  },
  offlineDirs: {
    name: 'kafka_log_logmanager_offlinelogdirectorycount',
    type: 'gauge',
    help: 'Log dirs that have had a disk failure. They stay offline until the broker restarts.'
  },
  dirOffline: {
    name: 'kafka_log_logmanager_logdirectoryoffline',
    type: 'gauge',
    help: 'The value is 1 if a log dir has had a disk failure. The log dir stays offline until the broker restarts.',
    labels: ['logDirectory']
  },
  leftOut: {
    name: 'gregor_log_partitions_without_series',
    type: 'gauge',
    help: 'Number of partitions that have no per-partition series because of metrics.partitions.max.'
  },
  cleanerDirtiest: {
    name: 'kafka_log_logcleanermanager_max_dirty_percent',
    type: 'gauge',
    help: 'Highest percentage of dirty (not yet compacted) data in any compacted partition.'
  },
  cleanerIdle: {
    name: 'kafka_log_logcleanermanager_time_since_last_run_ms',
    type: 'gauge',
    help: 'Milliseconds since the cleaner last checked for logs to compact. The value is 0 if no partition needs compaction.'
  },
  cleanerFailures: {
    name: 'kafka_log_logcleanermanager_uncleanable_partitions_count',
    type: 'gauge',
    help: 'Partitions whose last compaction failed.',
    labels: ['logDirectory']
  },
  cleanerRecopied: {
    name: 'kafka_log_logcleaner_cleaner_recopy_percent',
    type: 'gauge',
    help: 'Bytes that the last compaction rewrote, as a percentage of the bytes that it read.'
  },
  failedLogs: {
    name: 'gregor_log_failed',
    type: 'gauge',
    help: 'Number of logs that cannot be used because of a disk failure, damage or removed files.'
  },
  logsWithMissingRecords: {
    name: 'gregor_log_with_missing_records',
    type: 'gauge',
    help: 'Number of logs that are in use although one of their segments was found to be missing or unreadable.'
  },
  logsWithInvalidBatches: {
    name: 'gregor_log_with_invalid_batches',
    type: 'gauge',
    help: 'Number of logs in which a batch that was stored unchecked was found to have invalid records.'
  },
  logsWithUnverifiableBatches: {
    name: 'gregor_log_with_unverifiable_batches',
    type: 'gauge',
    help: 'Number of logs with batches that were stored unchecked, and that are too large to check or only in the bucket.'
  },
  strayLogs: {
    name: 'gregor_log_stray',
    type: 'gauge',
    help: 'Number of directories with records that the broker has set aside, for example after an unclean election.'
  },
  damages: {
    name: 'gregor_log_damaged_batches_total',
    type: 'counter',
    help: 'Damaged record batches that were found during startup, during a read, or during a background scrub. At most one is counted per log.'
  },
  repairs: {
    name: 'gregor_log_repairs_total',
    type: 'counter',
    help: 'Damaged logs whose directories were renamed so that their records could be copied again from the leader.'
  },
  scrubbedBytes: {
    name: 'gregor_log_scrubbed_bytes_total',
    type: 'counter',
    help: 'Log bytes that the scrubber has read to check for damage.'
  }
})
