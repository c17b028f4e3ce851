import type { Operation } from '../operation.ts'
import { listDeletedTopics, undeleteTopic } from '../recovery/undelete.ts'
import { alterTopic } from './alter.ts'
import { createTopic } from './create.ts'
import { deleteTopic } from './delete.ts'
import { describeTopic } from './describe.ts'
import { listTopics } from './list.ts'
import { trimTopic } from './trim.ts'

export const operations: readonly Operation[] = [
  listTopics,
  createTopic,
  describeTopic,
  alterTopic,
  trimTopic,
  deleteTopic,
  listDeletedTopics,
  undeleteTopic
]
