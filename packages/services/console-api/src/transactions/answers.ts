import type { OpenTransaction } from '@gregor/admin/transactions'

export interface TransactionRow extends OpenTransaction {
  /** The groups that read a held partition and have not passed the transaction. */
  readonly groups: readonly string[]
  readonly denied: { readonly abort?: string | undefined }
}

export interface TransactionsAnswer {
  /** Oldest first. */
  readonly transactions: readonly TransactionRow[]
  readonly missing: readonly string[]
  /** The caller may not see those of all transactional ids. */
  readonly isFiltered: boolean
}
