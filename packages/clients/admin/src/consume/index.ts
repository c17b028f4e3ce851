export { endOffsets, found, offsetsAt, startOffsets } from './start.ts'
