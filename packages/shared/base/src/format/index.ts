export * from './amounts.ts'
export * from './durations.ts'
export * from './times.ts'
