import { entryOf, siteOfRack } from '@gregor/base'

/** One object per site. A rack whose name has no site prefix counts as a separate site. */
interface Site {
  readonly name: string | undefined
}

/** One object per rack. A broker that has no rack counts as a separate rack. */
export interface Rack {
  readonly name: string | undefined
}

/** One object per host. A broker whose host is unknown counts as a separate host. */
export interface Host {
  readonly name: string | undefined
}

/** The location of a broker. Brokers in the same rack and on the same host share one object. */
export interface Location {
  readonly site: Site
  readonly rack: Rack
  readonly host: Host
}

/** Sharing a rack outweighs sharing any number of hosts, because a rack is a zone that contains many hosts. */
const RACK_WEIGHT = 2 ** 20
const SITE_WEIGHT = 2 ** 40

/** Measures how likely two locations are to fail together. 0 means that they fail independently. */
export function closeness(left: Location, right: Location): number {
  return (
    (left.site === right.site ? SITE_WEIGHT : 0) +
    (left.rack === right.rack ? RACK_WEIGHT : 0) +
    (left.host === right.host ? 1 : 0)
  )
}

/**
 * Compares two sums of `closeness` values, ignoring hosts. Returns true if `left` has fewer shared sites than `right`, or as
 * many shared sites and fewer shared racks.
 */
export function sharesFewerRacks(left: number, right: number): boolean {
  return Math.floor(left / RACK_WEIGHT) < Math.floor(right / RACK_WEIGHT)
}

export function sharesFewerSites(left: number, right: number): boolean {
  return Math.floor(left / SITE_WEIGHT) < Math.floor(right / SITE_WEIGHT)
}

export class Locations {
  readonly #sites = new Map<string, Site>()
  readonly #racks = new Map<string, Rack>()
  readonly #hosts = new Map<string, Host>()
  readonly #shared = new Map<Rack, Map<Host, Location>>()

  at(rackName: string | undefined, hostName: string | undefined): Location {
    const site = named(this.#sites, rackName === undefined ? undefined : siteOfRack(rackName))
    const rack = named(this.#racks, rackName)
    const host = named(this.#hosts, hostName)
    const locations = entryOf(this.#shared, rack, () => new Map<Host, Location>())
    return entryOf(locations, host, () => ({ site, rack, host }))
  }
}

function named(known: Map<string, Rack | Host>, name: string | undefined): Rack | Host {
  return name === undefined ? { name } : entryOf(known, name, () => ({ name }))
}
