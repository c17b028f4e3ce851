import type { Clock } from '@gregor/base'
import { stallOf } from './core/deliver.ts'
import { nowOf } from './core/now.ts'
import { reportRecord } from './core/record-status.ts'
import type { GroupRules } from './core/rules.ts'
import type { SharePartitionReport } from './reports.ts'
import type { SharePartition } from './share-partition.ts'

const NO_RECORDS = { acquired: 0, available: 0, scheduled: 0, backoff: 0, blocked: 0, archiving: 0 }

/** Returns undefined while the partition is still loading and no error has occurred. */
export function reportPartition(
  partition: SharePartition,
  { offset, rules, clock }: { readonly offset: number | undefined; readonly rules: GroupRules; readonly clock: Clock }
): SharePartitionReport | undefined {
  const now = nowOf(clock)
  partition.advance(now)
  const { key, state, log, endOffset, sessions, persister, deadLetters } = partition
  const { deadLetterTopic, config } = rules
  const problem = persister.problem ?? deadLetters.problem
  const common = {
    ...key,
    endOffset,
    sessions,
    problem,
    deadLetterTopic,
    needsIsolationLevel: state?.hasDeliveredTransactions === true && !rules.hasIsolationLevel,
    deliveryLimit: config['share.delivery.count.limit']
  }
  if (state === undefined) {
    if (problem === undefined) return undefined
    const record = { state: 'unread', offset: offset ?? -1, deliveryCount: 0 } as const
    return { ...common, startOffset: -1, readyOffset: -1, counts: NO_RECORDS, stall: undefined, record }
  }
  const { window, position, startOffset } = state
  const { saving, ...counts } = window.counts
  const waitsForTransaction = position.offset >= endOffset && endOffset < log.readableEnd(false)
  return {
    ...common,
    startOffset,
    readyOffset: Math.min(window.available.first?.firstOffset ?? position.offset, endOffset),
    counts: { ...counts, acquired: counts.acquired + saving },
    stall: stallOf(state, partition.isLowOnMemory) ?? (waitsForTransaction ? 'open-transaction' : undefined),
    record: reportRecord(state, offset ?? startOffset, { now, logEndOffset: log.logEndOffset, problem })
  }
}
