import type { ClientWorld } from '../types.ts'

/**
 * Returns the environment of the named client host. Hosts share the clock but are separate endpoints in the network.
 */
export type WorldOf = (host: string) => ClientWorld
