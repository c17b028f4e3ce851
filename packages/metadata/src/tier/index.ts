export * from './leftovers.ts'
export * from './manifest.ts'
export * from './origins.ts'
