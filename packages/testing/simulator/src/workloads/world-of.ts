import type { ClientWorld } from '../types.ts'

/** Returns the environment of the named client host. Hosts share a clock but are separate network endpoints. */
export type WorldOf = (host: string) => ClientWorld
