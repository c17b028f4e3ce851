import { booleanKey, configKeys, intKey } from '../../config-key.ts'

export const transactionKeys = configKeys({
  'transaction.max.timeout.ms': intKey({
    defaultValue: 900_000,
    min: 1,
    doc: 'The longest transaction timeout that a producer may request.'
  }),
  'transactional.id.expiration.ms': intKey({
    defaultValue: 604_800_000,
    min: 1,
    doc: 'How long an unused transactional id is kept.'
  }),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': intKey({
    defaultValue: 10_000,
    min: 1,
    doc: 'How often the coordinator aborts transactions that have timed out.'
  }),
  'transaction.remove.expired.transaction.cleanup.interval.ms': intKey({
    defaultValue: 3_600_000,
    min: 1,
    doc: 'How often expired transactional ids are removed.'
  }),
  'transaction.partition.verification.enable': booleanKey({
    defaultValue: true,
    dynamic: true,
    doc: "If true, a leader checks with the coordinator that a partition is part of a transaction before accepting the transaction's first batch. This check applies only to clients that explicitly add partitions to transactions."
  }),
  'add.partitions.to.txn.retry.backoff.ms': intKey({
    defaultValue: 20,
    min: 1,
    doc: 'How long a partition leader waits before it retries a request to the coordinator, if the previous transaction is still completing.'
  }),
  'add.partitions.to.txn.retry.backoff.max.ms': intKey({
    defaultValue: 100,
    min: 0,
    doc: 'How long a leader keeps retrying a request to the coordinator before it returns a retriable error to the client.'
  }),
  'transaction.state.log.load.buffer.size': intKey({
    defaultValue: 5_242_880,
    min: 1,
    ignored: true,
    doc: "Accepted for compatibility, without effect: transactions are loaded in chunks that fit in the broker's memory."
  })
})
