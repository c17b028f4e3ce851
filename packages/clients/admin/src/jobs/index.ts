export * from './operations.ts'
export type { JobStatus, TableStatus } from './status.ts'
export * from './tables.ts'
export type * from './offers.ts'
