import type { Operation } from '../operation.ts'
import { restoreCluster } from '../recovery/restore.ts'
import { describeTier } from './tier-reports.ts'

export const operations: readonly Operation[] = [describeTier, restoreCluster]
