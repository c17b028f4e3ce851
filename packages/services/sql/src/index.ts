export type * from './response-lines.ts'
export { answerSql } from './http/answer.ts'
