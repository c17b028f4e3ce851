export { permissions } from '@gregor/kafka-api'
export { type CallUser, nodeCall, type NodeCall, requirePermission } from './node-call.ts'
export { type CallPorts, sendCall } from './send-call.ts'
export { callNameIn, replyTo, resultIn, SOURCE_CALL_PREFIX, urlOfCall } from './wire.ts'
