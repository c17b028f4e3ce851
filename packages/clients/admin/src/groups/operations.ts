import type { Operation } from '../operation.ts'
import { deleteGroup } from './delete.ts'
import { describeGroup } from './describe.ts'
import { describeHistory } from './history.ts'
import { listGroups } from './list.ts'
import { resetOffsets } from './reset-offsets.ts'

export const operations: readonly Operation[] = [listGroups, describeGroup, describeHistory, resetOffsets, deleteGroup]
