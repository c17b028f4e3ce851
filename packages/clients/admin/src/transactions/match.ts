import { groupBy } from '@gregor/base'
import type { TopicPartition } from '@gregor/client'
import type { ProducerState } from '@gregor/protocol/messages/describe-producers'
import type { TransactionState } from '@gregor/protocol/messages/describe-transactions'
import { thresholdOf } from '../health/conditions.ts'
import * as s from '../schema.ts'

const transactionHold = s.object({
  ...s.partitionFields,
  offset: s.integer("The offset of the transaction's first record."),
  waiting: s.integer("The number of offsets from the transaction's first record to the end of the log.")
})

export type TransactionHold = s.Infer<typeof transactionHold>

export const openTransaction = s.object({
  id: s.nullable(s.string('Null if no coordinator knows about the transaction. Such a transaction never times out.')),
  producerId: s.integer(),
  producerEpoch: s.integer(),
  state: s.string('Ongoing, PrepareCommit or PrepareAbort.'),
  startMs: s.integer(
    'The start time. If the transaction has no coordinator, this is the timestamp of its last record.'
  ),
  ageMs: s.number(),
  timeoutMs: s.nullable(s.integer()),
  hanging: s.boolean(),
  holds: s.array(transactionHold, 'The partitions in which the transaction blocks read_committed consumers.')
})

export type OpenTransaction = s.Infer<typeof openTransaction>

export interface OpenWrite extends TopicPartition, ProducerState {
  readonly endOffset: number
}

const HANGS_AFTER_MS = thresholdOf('transaction-hangs') * 60_000

/**
 * Matches the transactions that are open in the partitions against the transactions that the coordinators report.
 * `unclaimed` lists the ones that have no match.
 */
export function matchWrites(coordinated: readonly TransactionState[], writes: readonly OpenWrite[], nowMs: number) {
  const byProducer = groupBy(writes, ({ producerId }) => producerId)
  const unclaimed = new Set(writes)
  const transactions = coordinated.map((transaction): OpenTransaction => {
    const own = (byProducer.get(transaction.producerId) ?? []).filter((write) => includes(transaction, write))
    for (const write of own) unclaimed.delete(write)
    const ageMs = Math.max(0, nowMs - transaction.transactionStartTimeMs)
    return {
      id: transaction.transactionalId,
      producerId: transaction.producerId,
      producerEpoch: transaction.producerEpoch,
      state: transaction.transactionState,
      startMs: transaction.transactionStartTimeMs,
      ageMs,
      timeoutMs: transaction.transactionTimeoutMs,
      hanging: ageMs >= HANGS_AFTER_MS && own.length > 0,
      holds: own.map(holdOf)
    }
  })
  return { transactions, unclaimed: [...unclaimed] }
}

const includes = ({ topics }: TransactionState, write: OpenWrite): boolean =>
  topics.some(({ topic, partitions }) => topic === write.topic && partitions.includes(write.partition))

export function orphanOf(write: OpenWrite, nowMs: number): OpenTransaction {
  return {
    id: null,
    producerId: write.producerId,
    producerEpoch: write.producerEpoch,
    state: 'Ongoing',
    startMs: write.lastTimestamp,
    ageMs: Math.max(0, nowMs - write.lastTimestamp),
    timeoutMs: null,
    hanging: true,
    holds: [holdOf(write)]
  }
}

function holdOf({ topic, partition, currentTxnStartOffset: offset, endOffset }: OpenWrite): TransactionHold {
  return { topic, partition, offset, waiting: Math.max(0, endOffset - offset) }
}
