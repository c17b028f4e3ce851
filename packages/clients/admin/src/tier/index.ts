export {
  isTieredBy,
  type LeaderTier,
  tierPath,
  type TierQuery,
  tierReports,
  type TierReports,
  tierSizes,
  type TierState
} from './tier-reports.ts'
export { troubleText } from './tier-text.ts'
export { causeAndTodo, type TierTrouble, tierTroubles } from './troubles.ts'
