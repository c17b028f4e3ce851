import type { Logger, Metrics } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import { groupCoordinatorMetrics } from '../metrics.ts'
import type { RuntimeObserver } from '../runtime/ports.ts'
import type { GroupEvent } from './events.ts'

const logLines = {
  'rebalance-started': ['info', 'Group is rebalancing'],
  'generation-formed': ['info', 'Group started a new generation'],
  'assignment-stored': ['debug', 'Group is stable'],
  'target-assigned': ['info', 'Group has a new target assignment'],
  'share-target-assigned': ['info', 'Group has a new target assignment'],
  'streams-target-assigned': ['info', 'Group has a new target assignment'],
  'streams-not-ready': ['info', 'Streams group cannot assign tasks yet'],
  'topology-changed': ['info', 'Streams group has a new topology'],
  'standbys-missing': [
    'warn',
    'Streams group has too few instances for its standby tasks. Start more instances, or lower streams.num.standby.replicas'
  ],
  'assignment-failed': ['warn', 'Failed to store the group assignment'],
  'became-empty': ['info', 'Group is empty'],
  'member-joined': ['debug', 'Member joined group'],
  'change-refused': ['warn', 'The log rejected a change to the group'],
  'member-removed': ['info', 'Member removed from group'],
  'group-migrated': ['info', 'Group converted to the other protocol'],
  'group-deleted': ['info', 'Group deleted'],
  'share-states-failed': ['warn', 'Failed to change the state of a share group'],
  'offsets-set': ['info', 'Set the offsets of a share group'],
  'offsets-removed': ['info', 'Group offsets removed']
} as const

export function createGroupObserver(logger: Logger, metrics: Metrics): RuntimeObserver<GroupEvent> {
  const table = groupCoordinatorMetrics
  const counters = {
    rebalances: metrics.counter(table.rebalances),
    consumerRebalances: metrics.counter(table.consumerRebalances),
    shareRebalances: metrics.counter(table.shareRebalances),
    streamsRebalances: metrics.counter(table.streamsRebalances),
    expirations: metrics.counter(table.offsetExpirations),
    deletions: metrics.counter(table.offsetDeletions),
    batches: metrics.counter(table.appendedBatches),
    records: metrics.counter(table.appendedRecords)
  }
  const loadSeconds = metrics.histogram(table.loadSeconds)
  return {
    event(event, partition) {
      const { type, ...fields } = event
      const [level, message] = logLines[type]
      logger[level]({ ...fields, partition }, message)
      if (event.type === 'generation-formed') counters.rebalances.inc()
      else if (event.type === 'target-assigned') counters.consumerRebalances.inc()
      else if (event.type === 'share-target-assigned') counters.shareRebalances.inc()
      else if (event.type === 'streams-target-assigned') counters.streamsRebalances.inc()
      else if (event.type === 'member-removed') metrics.counter(table.membersRemoved, { cause: event.cause }).inc()
      else if (event.type === 'offsets-removed' && event.cause === 'expiry') counters.expirations.inc(event.count)
      else if (event.type === 'offsets-removed') counters.deletions.inc(event.count)
    },
    loaded({ partition, durationMs, recordCount }) {
      loadSeconds.observe(durationMs / 1000)
      const fields = { partition, records: recordCount, durationMs: Math.round(durationMs) }
      // There are 50 partitions by default, and most of them are empty.
      logger[recordCount === 0 ? 'debug' : 'info'](fields, 'Loaded groups and offsets')
    },
    appended({ recordCount }) {
      counters.batches.inc()
      counters.records.inc(recordCount)
    },
    appendFailed({ partition, errorCode }) {
      const { name } = errorInfo(errorCode)
      metrics.counter(table.appendFailures, { error: name }).inc()
      logger.warn({ partition, error: name }, 'Failed to commit group records')
    }
  }
}
