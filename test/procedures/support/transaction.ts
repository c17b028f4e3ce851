import { AddPartitionsToTxnApi } from '@gregor/protocol/messages/add-partitions-to-txn'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ok, retry } from './client.ts'
import type { Entry, Ledger, Message } from './ledger.ts'

/** The default of `transaction.max.timeout.ms`. */
const TRANSACTION_TIMEOUT_MS = 900_000

export interface OpenTransaction {
  readonly entries: readonly Entry[]
  /** Resolves when the coordinator has accepted the outcome. The marker is written later. */
  end(outcome: 'commit' | 'abort'): Promise<void>
}

/** Begins a transaction that writes one batch to partition 0 of the ledger's topic. */
export async function beginTransaction(
  ledger: Ledger,
  transactionalId: string,
  batch: readonly Message[]
): Promise<OpenTransaction> {
  const { client, topic } = ledger
  const { producerId, producerEpoch } = await client.atCoordinator('transaction', transactionalId, async (connection) =>
    ok(
      await connection.request(InitProducerIdApi, 4, { transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS })
    )
  )
  await client.atCoordinator('transaction', transactionalId, async (connection) => {
    const { resultsByTopicV3AndBelow } = await connection.request(AddPartitionsToTxnApi, 3, {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [0] }]
    })
    ok({ errorCode: resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode })
  })
  const producer = { transactionalId, producerId, producerEpoch }
  return {
    entries: await ledger.send(producer, batch),
    async end(outcome) {
      await client.atCoordinator('transaction', transactionalId, async (connection) =>
        ok(await connection.request(EndTxnApi, 3, { ...producer, committed: outcome === 'commit' }))
      )
    }
  }
}

/** Commits one transaction and aborts another. Waits for both markers. */
export async function writeTransactions(ledger: Ledger, label: string, batch: readonly Message[]): Promise<void> {
  for (const outcome of ['commit', 'abort'] as const) {
    const transaction = await beginTransaction(ledger, `${ledger.topic}-${label}-${outcome}`, batch)
    await transaction.end(outcome)
    if (outcome === 'commit') ledger.entries.push(...transaction.entries)
    await retry('writing the marker', async () => {
      const end = await ledger.client.offset(ledger.topic, 'end')
      if (end <= transaction.entries.at(-1)!.offset + 1) throw new Error(`the log ends at ${end}`)
    })
  }
}
