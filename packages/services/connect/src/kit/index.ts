export * from './config.ts'
export type * from './connector.ts'
export * from './data.ts'
export * from './errors.ts'
