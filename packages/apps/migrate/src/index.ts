export { verdictOf } from './check/check-result.ts'
export { checkResultOf, migrate } from './io/migrate.ts'
export { MigrationRefused } from './refusal.ts'
export { outcomeText, type Plan, planText } from './summary.ts'
