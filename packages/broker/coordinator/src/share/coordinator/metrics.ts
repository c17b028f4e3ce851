import { defineMetrics, type Logger, type Metrics } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import type { RuntimeObserver } from '../../runtime/ports.ts'
import type { CoordinatorRuntime } from '../../runtime/runtime.ts'
import type { ShareInput } from './context.ts'
import type { ShareStateRecord } from './record-codec.ts'
import { ShareCore } from './share-core.ts'

export type ShareRuntime = CoordinatorRuntime<ShareStateRecord, ShareInput, never>

export const shareCoordinatorMetrics = defineMetrics({
  partitions: {
    name: 'gregor_share_coordinator_partitions',
    type: 'gauge',
    help: 'Partitions of __share_group_state that this broker leads.',
    labels: ['state']
  },
  states: {
    name: 'gregor_share_coordinator_states',
    type: 'gauge',
    help: 'Number of share partition states on this broker. There is one state per share group and partition.'
  },
  records: {
    name: 'gregor_share_coordinator_records_total',
    type: 'counter',
    help: 'Records committed to __share_group_state.'
  },
  appendFailures: {
    name: 'gregor_share_coordinator_append_failures_total',
    type: 'counter',
    help: 'Batches that __share_group_state rejected or did not commit in time, by error.',
    labels: ['error']
  },
  loadSeconds: {
    name: 'gregor_share_coordinator_partition_load_seconds',
    type: 'histogram',
    help: 'Time to load a partition of __share_group_state.',
    buckets: [0.005, 0.02, 0.1, 0.5, 2, 10, 60]
  }
})

export function createShareObserver(logger: Logger, metrics: Metrics): RuntimeObserver<never> {
  const records = metrics.counter(shareCoordinatorMetrics.records)
  const loadSeconds = metrics.histogram(shareCoordinatorMetrics.loadSeconds)
  /** Callers retry many times per second, so only the first failure in a series is logged. */
  const failing = new Set<number>()
  return {
    event() {},
    loaded({ partition, durationMs, recordCount }) {
      loadSeconds.observe(durationMs / 1000)
      const fields = { partition, records: recordCount, durationMs: Math.round(durationMs) }
      logger[recordCount === 0 ? 'debug' : 'info'](fields, 'Loaded share group state')
    },
    appended({ partition, recordCount }) {
      records.inc(recordCount)
      failing.delete(partition)
    },
    appendFailed({ partition, errorCode }) {
      const error = errorInfo(errorCode).name
      metrics.counter(shareCoordinatorMetrics.appendFailures, { error }).inc()
      if (!failing.has(partition)) logger.warn({ partition, error }, 'Failed to save share group state')
      failing.add(partition)
    }
  }
}

export function measureShareStates(metrics: Metrics, runtime: ShareRuntime): void {
  const loading = metrics.gauge(shareCoordinatorMetrics.partitions, { state: 'loading' })
  const active = metrics.gauge(shareCoordinatorMetrics.partitions, { state: 'active' })
  const states = metrics.gauge(shareCoordinatorMetrics.states)
  metrics.onScrape(() => {
    loading.set([...runtime.loadingPartitions()].length)
    active.set([...runtime.activePartitions()].length)
    states.set(
      [...runtime.shards()].reduce((sum, { core }) => sum + (core instanceof ShareCore ? core.stateCount : 0), 0)
    )
  })
}
