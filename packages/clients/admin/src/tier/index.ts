export {
  isTieredBy,
  type LeaderTier,
  tierPath,
  type TierQuestion,
  tierReports,
  type TierReports,
  tierSizes,
  tierUrl
} from './tier-reports.ts'
export { sizesText, troubleText } from './tier-text.ts'
export { causeAndTodo, type TierTrouble, tierTroubles } from './troubles.ts'
