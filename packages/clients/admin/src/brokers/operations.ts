import type { Operation } from '../operation.ts'
import { describeDrain, drainBroker, previewDrain, undrainBroker } from './drain.ts'
import { listBrokers } from './list.ts'
import { addVoter, describeQuorum, removeVoter } from './quorum.ts'
import { acceptLoss, previewRemoval, removeBroker } from './remove.ts'

export const operations: readonly Operation[] = [
  listBrokers,
  drainBroker,
  previewDrain,
  describeDrain,
  undrainBroker,
  removeBroker,
  previewRemoval,
  acceptLoss,
  describeQuorum,
  addVoter,
  removeVoter
]
