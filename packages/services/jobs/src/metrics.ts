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
    help: 'Input offsets that the job has not committed. Absent if that is unknown, or if the job is paused',
    labels: ['name']
  },
  memory: {
    name: 'gregor_job_memory_bytes',
    type: 'gauge',
    help: "The resident memory of the job's process",
    labels: ['name']
  },
  slot: {
    name: 'gregor_connector_slot_retained_bytes',
    type: 'gauge',
    help: "The size of the WAL that PostgreSQL retains for a Postgres source's replication slot. Measured only while the task is running",
    labels: ['name']
  }
})
