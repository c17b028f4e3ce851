export {
  type LeaderTier,
  tierPath,
  type TierQuery,
  tierReports,
  type TierReports,
  tierSizes,
  type TierState
} from './tier-reports.ts'
export { troubleText } from './tier-text.ts'
export { type TierTrouble, tierTroubles } from './troubles.ts'
