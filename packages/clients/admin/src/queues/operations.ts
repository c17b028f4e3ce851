import type { Operation } from '../operation.ts'
import { listDeadLetters } from './dead.ts'
import { enableQueues } from './enable.ts'
import { setUpQueue } from './setup.ts'

export const operations: readonly Operation[] = [setUpQueue, enableQueues, listDeadLetters]
