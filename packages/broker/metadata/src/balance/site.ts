/** An object for each rack. A broker without a rack is a rack of its own. */
export interface Rack {
  readonly name: string | undefined
}

/** An object for each host. A broker without a known host is a host of its own. */
export interface Host {
  readonly name: string | undefined
}

/** Where brokers are. Those in the same rack and on the same host share the object. */
export interface Site {
  readonly rack: Rack
  readonly host: Host
}

/** More than all replicas of a partition on one host: racks are zones with many hosts, so they count first. */
const RACK_WEIGHT = 2 ** 20

/** How much is lost together at two sites: 0 = nothing. */
export function closeness(left: Site, right: Site): number {
  return (left.rack === right.rack ? RACK_WEIGHT : 0) + (left.host === right.host ? 1 : 0)
}

/** Whether a sum of `closeness` is less than another one because of racks, and not only because of hosts. */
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
    let sites = this.#shared.get(rack)
    if (sites === undefined) this.#shared.set(rack, (sites = new Map()))
    let site = sites.get(host)
    if (site === undefined) sites.set(host, (site = { rack, host }))
    return site
  }
}

function named(known: Map<string, Rack | Host>, name: string | undefined): Rack | Host {
  if (name === undefined) return { name }
  let found = known.get(name)
  if (found === undefined) known.set(name, (found = { name }))
  return found
}
