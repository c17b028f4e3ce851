export { plugins } from './connectors/catalog.ts'
export { connectorJobKind } from './api/job-kind.ts'
export { type KeyTable, keyTables } from './config/key-tables.ts'
export { inputsOf } from './api/job-inputs.ts'
