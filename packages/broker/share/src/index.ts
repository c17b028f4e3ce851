export type { Refusal } from './core/acknowledgements.ts'
export { deliverAtOf } from './core/record-traits.ts'
export { keptEndOf } from './kept-end.ts'
export { shareMetrics } from './metrics/share-metrics.ts'
export type { DeadLetterTopics } from './ports.ts'
export type * from './reports.ts'
export { SharePartitionManager } from './share-partition-manager.ts'
export {
  acknowledge as shareAcknowledge,
  type AcknowledgeRequest,
  fetch as shareFetch,
  type PartitionResponse
} from './share-requests.ts'
