export { plugins } from './connectors/catalog.ts'
