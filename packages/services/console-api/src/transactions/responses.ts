import type { OpenTransaction } from '@gregor/admin/transactions'

export interface TransactionRow extends OpenTransaction {
  /** The groups that consume a blocked partition and have not yet passed the start of the transaction. */
  readonly groups: readonly string[]
  readonly denied: { readonly abort?: string | undefined }
}

export interface TransactionsResponse {
  /** Oldest first. */
  readonly transactions: readonly TransactionRow[]
  readonly missing: readonly string[]
  /** True if the caller lacks permission to describe some transactional ids. */
  readonly isFiltered: boolean
}
