import type { Pages } from '../../ui/index.ts'
import { Transactions } from './transactions.tsx'

export const pages: Pages = { '/transactions': Transactions }
