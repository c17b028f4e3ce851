import type { BrokerConfigValues, transactionKeys } from '@gregor/config'

export type TransactionSettings = Pick<BrokerConfigValues, keyof typeof transactionKeys>
