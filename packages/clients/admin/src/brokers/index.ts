export { drainBroker, previewDrain, undrainBroker } from './drain.ts'
export {
  type DrainPreview,
  type DrainStatus,
  drainStatus,
  reasonsOfController,
  type StuckReplica
} from './drain-status.ts'
export { describeRoundTrips, listBrokers, replicaCounts } from './list.ts'
export { lossText, type LostRecords } from './lost-records.ts'
export { describeQuorum } from './quorum.ts'
export { quorumState, type QuorumState, spareVoters } from './quorum-state.ts'
export { acceptLoss, previewRemoval, removeBroker } from './remove.ts'
export { withoutFailed } from './unfenced-failures.ts'
