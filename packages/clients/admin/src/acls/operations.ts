import type { Operation } from '../operation.ts'
import { addAcls, removeAcls } from './alter.ts'
import { checkAccess } from './check.ts'
import { listAcls } from './list.ts'

export const operations: readonly Operation[] = [listAcls, addAcls, removeAcls, checkAccess]
