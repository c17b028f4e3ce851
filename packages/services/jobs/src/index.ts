export type * from './job.ts'
export type * from './task.ts'
