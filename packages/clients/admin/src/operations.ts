import { operations as acls } from './acls/operations.ts'
import { operations as brokers } from './brokers/operations.ts'
import { operations as configs } from './configs/operations.ts'
import { operations as groups } from './groups/operations.ts'
import { operations as health } from './health/operations.ts'
import { operations as moves } from './moves/operations.ts'
import { operations as queues } from './queues/operations.ts'
import { operations as tier } from './tier/operations.ts'
import { operations as topics } from './topics/operations.ts'
import { operations as transactions } from './transactions/operations.ts'
import { operations as users } from './users/operations.ts'
import { operations as why } from './why/operations.ts'
import type { Operation } from './operation.ts'

export const operations: readonly Operation[] = [
  topics,
  configs,
  acls,
  users,
  tier,
  groups,
  queues,
  brokers,
  moves,
  transactions,
  why,
  health
].flat()
