import { unreachable, type Counter, type Logger, type Metrics } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import { groupCoordinatorMetrics } from '../metrics.ts'
import type { RuntimeObserver } from '../runtime/ports.ts'
import type { GroupEvent } from './events.ts'

export function createGroupObserver(logger: Logger, metrics: Metrics): RuntimeObserver<GroupEvent> {
  const table = groupCoordinatorMetrics
  const counters = {
    rebalances: metrics.counter(table.rebalances),
    consumerRebalances: metrics.counter(table.consumerRebalances),
    shareRebalances: metrics.counter(table.shareRebalances),
    expirations: metrics.counter(table.offsetExpirations),
    deletions: metrics.counter(table.offsetDeletions),
    batches: metrics.counter(table.appendedBatches),
    records: metrics.counter(table.appendedRecords)
  }
  const loadSeconds = metrics.histogram(table.loadSeconds)
  const removals = countersByLabel((cause) => metrics.counter(table.membersRemoved, { cause }))
  const failures = countersByLabel((error) => metrics.counter(table.appendFailures, { error }))
  return {
    event(event, partition) {
      logEvent(logger, event, partition)
      if (event.type === 'generation-formed') counters.rebalances.inc()
      else if (event.type === 'target-assigned') counters.consumerRebalances.inc()
      else if (event.type === 'share-target-assigned') counters.shareRebalances.inc()
      else if (event.type === 'member-removed') removals(event.cause).inc()
      else if (event.type === 'offsets-removed' && event.cause === 'expiry') counters.expirations.inc(event.count)
      else if (event.type === 'offsets-removed') counters.deletions.inc(event.count)
    },
    loaded({ partition, durationMs, recordCount }) {
      loadSeconds.observe(durationMs / 1000)
      const fields = { partition, records: recordCount, durationMs: Math.round(durationMs) }
      // There are fifty partitions by default, most of them empty.
      logger[recordCount === 0 ? 'debug' : 'info'](fields, 'Loaded groups and offsets')
    },
    appended({ recordCount }) {
      counters.batches.inc()
      counters.records.inc(recordCount)
    },
    appendFailed({ partition, errorCode }) {
      const { name } = errorInfo(errorCode)
      failures(name).inc()
      logger.warn({ partition, error: name }, 'Failed to commit group records')
    }
  }
}

function countersByLabel(create: (label: string) => Counter): (label: string) => Counter {
  const counters = new Map<string, Counter>()
  return (label) => {
    let counter = counters.get(label)
    if (counter === undefined) counters.set(label, (counter = create(label)))
    return counter
  }
}

function logEvent(logger: Logger, { type, ...rest }: GroupEvent, partition: number): void {
  const fields = { ...rest, partition }
  switch (type) {
    case 'rebalance-started':
      return logger.info(fields, 'Group is rebalancing')
    case 'generation-formed':
      return logger.info(fields, 'Group started a new generation')
    case 'assignment-stored':
      return logger.debug(fields, 'Group is stable')
    case 'target-assigned':
    case 'share-target-assigned':
      return logger.info(fields, 'Group has a new target assignment')
    case 'assignment-failed':
      return logger.warn(fields, 'Failed to store the group assignment')
    case 'became-empty':
      return logger.info(fields, 'Group is empty')
    case 'member-joined':
      return logger.debug(fields, 'Member joined group')
    case 'change-refused':
      return logger.warn(fields, 'The log rejected a change to the group')
    case 'member-removed':
      return logger.info(fields, 'Member removed from group')
    case 'group-migrated':
      return logger.info(fields, 'Group converted to the other protocol')
    case 'group-deleted':
      return logger.info(fields, 'Group deleted')
    case 'share-states-failed':
      return logger.warn(fields, 'Failed to change the state of a share group')
    case 'offsets-set':
      return logger.info(fields, 'Share group offsets set')
    case 'offsets-removed':
      return logger.info(fields, 'Group offsets removed')
    default:
      return unreachable(type)
  }
}
