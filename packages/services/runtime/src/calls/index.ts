export { nodeCall, type NodeCall, requirePermission } from './node-call.ts'
export { type CallPorts, sendCall } from './send-call.ts'
export { callNameIn, replyTo } from './wire.ts'
