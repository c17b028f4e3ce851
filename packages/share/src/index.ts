export type * from './reports.ts'
