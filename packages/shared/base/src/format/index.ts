export * from './amounts.ts'
export * from './durations.ts'
export * from './sentences.ts'
export * from './times.ts'
