/** The platform-independent node, shared by the daemon and the simulator. */
export type { BrokerSettings } from '../embed/broker-settings.ts'
export { type NodeConfig, nodeConfigFrom, readNodeConfig } from '../config/node-config.ts'
export { type LocalClusterLayout, settingsOfBroker } from '../dev/layout.ts'
export { avoidNodeAbort } from '../tuning/io/avoid-node-abort.ts'
export { nodeRandom } from '../io/node-ports.ts'
export { NodeTier } from './services/node-tier.ts'
export type { Platform } from './platform.ts'
export { type Readiness, type RunningNode, type RunningNodeOptions, runNode } from './node.ts'
