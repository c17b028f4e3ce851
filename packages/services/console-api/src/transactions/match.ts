import { thresholdOf } from '@gregor/admin/health'
import { groupBy } from '@gregor/base'
import type { TopicPartition } from '@gregor/client'
import type { ProducerState } from '@gregor/protocol/messages/describe-producers'
import type { TransactionState } from '@gregor/protocol/messages/describe-transactions'
import type { OpenTransaction, TransactionHold } from './answers.ts'

/** A transaction as one partition knows it. */
export interface OpenWrite extends TopicPartition, ProducerState {
  readonly endOffset: number
}

const HANGS_AFTER_MS = thresholdOf('transaction-hangs') * 60_000

/** Gives each coordinated transaction its writes. `unclaimed` are those that belong to none. */
export function matchWrites(coordinated: readonly TransactionState[], writes: readonly OpenWrite[], nowMs: number) {
  const byProducer = groupBy(writes, ({ producerId }) => producerId)
  const unclaimed = new Set(writes)
  const transactions = coordinated.map((transaction): OpenTransaction => {
    const own = (byProducer.get(transaction.producerId) ?? []).filter((write) => includes(transaction, write))
    for (const write of own) unclaimed.delete(write)
    const ageMs = Math.max(0, nowMs - transaction.transactionStartTimeMs)
    return {
      id: transaction.transactionalId,
      producerId: String(transaction.producerId),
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
    producerId: String(write.producerId),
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
  return { topic, partition, offset: String(offset), waiting: String(Math.max(0, endOffset - offset)) }
}
