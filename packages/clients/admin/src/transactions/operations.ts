import type { Operation } from '../operation.ts'
import { abortTransaction } from './abort.ts'
import { listTransactions } from './list.ts'

export const operations: readonly Operation[] = [listTransactions, abortTransaction]
