/** Processes, disks and a network that live in one Node process: what the simulator and `@gregor/testing` share. */
export type { SimEvent } from './event-queue.ts'
export { type NetworkProfile, SimNetwork } from './network.ts'
export { PeerWorld } from './peers.ts'
export { SeededRandom } from './random.ts'
export { SimDisk } from './sim-disk.ts'
export { SimProcess } from './sim-process.ts'
export { worldPlatform } from './world-platform.ts'
export type { PlannedEvent, WorldTime } from './world-time.ts'
