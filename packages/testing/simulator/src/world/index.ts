/** In-process simulations of processes, disks and a network. Both the simulator and `@gregor/testing` use them. */
export type { SimEvent } from './event-queue.ts'
export { type NetworkProfile, SimNetwork } from './network.ts'
export { PeerWorld } from './peers.ts'
export { SeededRandom } from './random.ts'
export { SimDisk } from './sim-disk.ts'
export { SimProcess } from './sim-process.ts'
export { worldPlatform } from './world-platform.ts'
export type { PlannedEvent, WorldTime } from './world-time.ts'
