import type { Operation } from '../operation.ts'
import { createTopic } from './create.ts'

export const operations: readonly Operation[] = [createTopic]
