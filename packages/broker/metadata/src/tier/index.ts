export * from './bucket-support.ts'
export * from './history.ts'
export * from './manifest.ts'
export type * from './types.ts'
