import type { Operation } from '../operation.ts'
import { describeBalance } from './balance.ts'
import { cancelReassignment, startReassignment } from './reassign.ts'

export const operations: readonly Operation[] = [describeBalance, startReassignment, cancelReassignment]
