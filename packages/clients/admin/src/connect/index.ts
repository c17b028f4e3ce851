export * from './problems.ts'
export type * from './verification.ts'
export * from './wire.ts'
