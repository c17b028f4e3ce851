import type { ClientWorld } from '../types.ts'

/** Returns the environment of the named client host, which shares the clock but has its own place in the network. */
export type WorldOf = (host: string) => ClientWorld
