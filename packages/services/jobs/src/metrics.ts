import { defineMetrics } from '@gregor/base'

/**
 * Only the broker that runs a job exports that job's series. The label is `name` because Prometheus sets `job` itself.
 */
export const jobMetrics = defineMetrics({
  failing: {
    name: 'gregor_job_failing',
    type: 'gauge',
    help: 'Whether the job is unresponsive, or has failed and has not yet run for 10 seconds since the failure',
    labels: ['name']
  },
  lag: {
    name: 'gregor_job_lag_records',
    type: 'gauge',
    help: 'Input offsets that the job has not committed. Absent if that is unknown',
    labels: ['name']
  },
  memory: {
    name: 'gregor_job_memory_bytes',
    type: 'gauge',
    help: "The resident memory of the job's process",
    labels: ['name']
  },
  rejected: {
    name: 'gregor_query_rejected_records',
    type: 'gauge',
    help: 'Records that a continuous query has rejected, and that were not replayed or discarded',
    labels: ['name', 'cause']
  },
  failedRows: {
    name: 'gregor_query_failed_rows',
    type: 'gauge',
    help: 'Rows that a continuous query cannot compute, because an expression fails for them',
    labels: ['name']
  },
  stuck: {
    name: 'gregor_query_watermark_stuck_seconds',
    type: 'gauge',
    help: "For how long a stream's watermark has not followed its input. Zero for the first 30 seconds, and for a view",
    labels: ['name']
  },
  state: {
    name: 'gregor_query_state_bytes',
    type: 'gauge',
    help: "The size of a continuous query's state in memory or on disk",
    labels: ['name', 'medium']
  },
  stateLimit: {
    name: 'gregor_query_state_limit_bytes',
    type: 'gauge',
    help: 'The size of the state at which a continuous query stops',
    labels: ['name', 'medium']
  },
  stoppedTables: {
    name: 'gregor_connector_stopped_tables',
    type: 'gauge',
    help: 'The tables of a source, or the topics of a sink, that the connector has stopped copying because of an error',
    labels: ['name']
  },
  slot: {
    name: 'gregor_connector_slot_retained_bytes',
    type: 'gauge',
    help: "The size of the WAL that PostgreSQL retains for a Postgres source's replication slot, also while the connector is paused, stopped or failed",
    labels: ['name']
  },
  slotLag: {
    name: 'gregor_connector_slot_lag_bytes',
    type: 'gauge',
    help: 'The size of the WAL that a Postgres source has not yet read and committed',
    labels: ['name']
  },
  slotLagTime: {
    name: 'gregor_connector_slot_lag_seconds',
    type: 'gauge',
    help: 'The age of the oldest change that a Postgres source may not have committed yet',
    labels: ['name']
  }
})
