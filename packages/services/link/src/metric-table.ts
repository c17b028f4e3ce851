import { defineMetrics } from '@gregor/base'

/** A broker exports these metrics only while a link exists. */
export const linkMetrics = defineMetrics({
  recoveryPoint: {
    name: 'gregor_link_recovery_point_seconds',
    type: 'gauge',
    help: 'How many seconds of writes a failover could lose. This is the maximum over the mirror partitions that this broker leads. For a partition that has never caught up, this is the time since this broker began to copy it',
    labels: ['link']
  },
  lag: {
    name: 'gregor_link_lag_records',
    type: 'gauge',
    help: "Number of offsets by which the committed data lags behind the source's last known high watermarks, for the mirror partitions that this broker leads. Absent instead of 0 if the source has not responded recently",
    labels: ['link']
  },
  copiedBytes: {
    name: 'gregor_link_copied_bytes_total',
    type: 'counter',
    help: 'Bytes of record batches that this broker has copied from the source',
    labels: ['link']
  },
  partitions: {
    name: 'gregor_link_partitions',
    type: 'gauge',
    help: 'Read-only mirror partitions that this broker leads, by state: copying, paused, stopped, source-deleted, promoting or closing',
    labels: ['link', 'state']
  },
  lostRecords: {
    name: 'gregor_link_lost_records_total',
    type: 'counter',
    help: 'Offsets that the source deleted before they were copied (expired), or that were moved to a .diverged topic because the source does not have them (diverged)',
    labels: ['link', 'reason']
  },
  problems: {
    name: 'gregor_link_problems',
    type: 'gauge',
    help: "Problems with a link's source, topics, configs, ACLs, schemas or group offsets. `gregor link status` describes them. Only the broker that manages links reports this",
    labels: ['link']
  },
  offsetsAge: {
    name: 'gregor_link_offsets_age_seconds',
    type: 'gauge',
    help: 'The age of the group offsets that a link last applied. After a failover, consumers reprocess about this many seconds of records',
    labels: ['link']
  },
  sourceWrites: {
    name: 'gregor_link_source_writes_after_failover',
    type: 'gauge',
    help: 'Partitions in which the old source has records that this cluster lacks after a failover or a promotion, unless they were acknowledged',
    labels: ['link']
  }
})
