export * from './operations.ts'
export type { JobStatus } from './status.ts'
