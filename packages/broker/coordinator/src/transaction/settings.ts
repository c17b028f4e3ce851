import type { BrokerConfigValues, transactionKeys } from '@gregor/config'

/** The broker configs that transactions read. */
export type TransactionSettings = Pick<BrokerConfigValues, keyof typeof transactionKeys>
