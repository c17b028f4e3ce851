export { startOffsets } from './start.ts'
