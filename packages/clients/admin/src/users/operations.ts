import type { Operation } from '../operation.ts'
import { addUser } from './add.ts'
import { listUsers } from './list.ts'
import { removeUser } from './remove.ts'

export const operations: readonly Operation[] = [listUsers, addUser, removeUser]
