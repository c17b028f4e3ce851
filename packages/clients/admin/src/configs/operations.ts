import type { Operation } from '../operation.ts'
import { alterConfigs } from './alter.ts'
import { describeConfigs } from './describe.ts'

export const operations: readonly Operation[] = [describeConfigs, alterConfigs]
