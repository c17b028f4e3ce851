import { entryOf } from '../entry-of.ts'

/** One object per rack. A broker that has no rack counts as a separate rack. */
export interface Rack {
  readonly name: string | undefined
}

/** One object per host. A broker whose host is unknown counts as a separate host. */
export interface Host {
  readonly name: string | undefined
}

/** The location of a broker. Brokers in the same rack and on the same host share one object. */
export interface Site {
  readonly rack: Rack
  readonly host: Host
}

/** Sharing a rack outweighs sharing any number of hosts, because a rack is a zone that contains many hosts. */
const RACK_WEIGHT = 2 ** 20

/** Measures how likely two sites are to fail together. 0 means that they fail independently. */
export function closeness(left: Site, right: Site): number {
  return (left.rack === right.rack ? RACK_WEIGHT : 0) + (left.host === right.host ? 1 : 0)
}

/**
 * Compares two sums of `closeness` values, looking only at the number of shared racks. Returns true if `left` has fewer
 * shared racks than `right`.
 */
export function sharesFewerRacks(left: number, right: number): boolean {
  return Math.floor(left / RACK_WEIGHT) < Math.floor(right / RACK_WEIGHT)
}

export class Sites {
  readonly #racks = new Map<string, Rack>()
  readonly #hosts = new Map<string, Host>()
  readonly #shared = new Map<Rack, Map<Host, Site>>()

  at(rackName: string | undefined, hostName: string | undefined): Site {
    const rack = named(this.#racks, rackName)
    const host = named(this.#hosts, hostName)
    const sites = entryOf(this.#shared, rack, () => new Map<Host, Site>())
    return entryOf(sites, host, () => ({ rack, host }))
  }
}

function named(known: Map<string, Rack | Host>, name: string | undefined): Rack | Host {
  return name === undefined ? { name } : entryOf(known, name, () => ({ name }))
}
