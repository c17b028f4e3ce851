import type { Operation } from '../operation.ts'
import { explainPartition } from './why.ts'
import { explainQueue } from './why-queue.ts'
import { explainRecord } from './why-record.ts'

export const operations: readonly Operation[] = [explainPartition, explainQueue, explainRecord]
