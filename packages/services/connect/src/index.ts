export { plugins } from './connectors/catalog.ts'
export { connectorJobKind } from './api/job-kind.ts'
