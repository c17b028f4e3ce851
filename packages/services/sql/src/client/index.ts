// The code that `gregor sql` and the console share. It runs in the browser too, so it must not import Node's modules.
export type { Column } from '../engine/database.ts'
export type { QueryFailure, QueryProgress, QuerySummary } from '../response-lines.ts'
export * from './cells.ts'
export * from './completion.ts'
export * from './replies.ts'
export * from './script.ts'
