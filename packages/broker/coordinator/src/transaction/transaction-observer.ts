import type { Logger, Metrics } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import type { RuntimeObserver } from '../runtime/ports.ts'
import type { TransactionEvent } from './events.ts'
import type { MarkerTask } from './marker-task.ts'
import { transactionCoordinatorMetrics } from './transaction-metrics.ts'

const logLines = {
  initialized: ['info', 'Initialized the producer for a transactional id'],
  completed: ['debug', 'Transaction is complete'],
  aborting: ['info', 'Aborting transaction and fencing its producer'],
  expired: ['info', 'Transactional id expired']
} as const

export function createTransactionObserver(options: {
  readonly logger: Logger
  readonly metrics: Metrics
  readonly onMarkersDue: (task: MarkerTask, statePartition: number) => void
  readonly onProducerIdDue: (transactionalId: string, statePartition: number) => void
}): RuntimeObserver<TransactionEvent> {
  const { logger, metrics, onMarkersDue, onProducerIdDue } = options
  const table = transactionCoordinatorMetrics
  const ended = {
    commit: metrics.counter(table.ended, { outcome: 'commit' }),
    abort: metrics.counter(table.ended, { outcome: 'abort' })
  }
  const loadSeconds = metrics.histogram(table.loadSeconds)
  return {
    event(event, partition) {
      if (event.type === 'markers-due') return onMarkersDue(event.task, partition)
      if (event.type === 'producer-id-due') return onProducerIdDue(event.transactionalId, partition)
      if (event.type === 'completed') ended[event.commit ? 'commit' : 'abort'].inc()
      if (event.type === 'aborting') metrics.counter(table.fenced, { cause: event.cause }).inc()
      const { type, ...fields } = event
      const [level, message] = logLines[type]
      logger[level](fields, message)
    },
    loaded({ partition, durationMs, recordCount }) {
      loadSeconds.observe(durationMs / 1000)
      const fields = { partition, records: recordCount, durationMs: Math.round(durationMs) }
      // There are 50 partitions by default, and most of them are empty.
      logger[recordCount === 0 ? 'debug' : 'info'](fields, 'Loaded transactions')
    },
    appended() {},
    appendFailed({ partition, errorCode }) {
      const { name } = errorInfo(errorCode)
      metrics.counter(table.appendFailures, { error: name }).inc()
      logger.warn({ partition, error: name }, 'Failed to commit transaction state records')
    }
  }
}
