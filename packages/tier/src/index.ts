export * from './bucket.ts'
export type { TierPorts, TierSettings } from './ports.ts'
export { RemoteLogManager } from './remote-log-manager.ts'
export type * from './reports.ts'
