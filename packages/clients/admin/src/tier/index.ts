export { describeTier, type LeaderTier, tierReports, type TierReports, tierSizes } from './tier-reports.ts'
export { troubleText } from './tier-text.ts'
export { type TierTrouble, tierTroubles } from './troubles.ts'
