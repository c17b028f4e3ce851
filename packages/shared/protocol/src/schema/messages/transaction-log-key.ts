import { data, string } from '../schema.ts'

/** The __transaction_state key for a transaction. Its record type is 0. */
export const transactionLogKey = data({
  name: 'TransactionLogKey',
  versions: '0',
  flexible: 'none',
  fields: [string('transactionalId', '0')]
})
