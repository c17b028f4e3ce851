export type * from './response-lines.ts'
export { answerSql } from './http/answer.ts'
export { isChange } from './continuous/statements/scanner.ts'
export { sqlJobKind } from './http/continuous/job-kind.ts'
