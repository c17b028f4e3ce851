export * from './problems.ts'
export * from './wire.ts'
