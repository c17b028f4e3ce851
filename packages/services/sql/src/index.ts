export type * from './response-lines.ts'
