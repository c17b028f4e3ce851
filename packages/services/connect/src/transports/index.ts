export { brokerOfTransport, checkTransport, transportKeys } from './keys.ts'
export { openTransport, validateTransport } from './open.ts'
export { isSafePath } from './paths.ts'
export * from './transport.ts'
