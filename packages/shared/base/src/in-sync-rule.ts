import { siteOfRack, sitesOfRacks } from './rack.ts'

/** What `min.insync.racks` requires of one partition. */
export interface SiteRule {
  /** How many sites must have an in-sync replica. Always more than one. */
  readonly needed: number
  readonly siteOf: (broker: number) => string | undefined
}

interface Racks {
  readonly brokers: ReadonlyMap<number, { readonly rack: string | null | undefined }>
}

/** The replicas of a partition before and after a reassignment. */
interface Placement {
  readonly original: readonly number[]
  readonly target: readonly number[]
}

export function sitesOfBrokers({ brokers }: Racks, ids: readonly number[]): string[] {
  return sitesOfRacks(ids.map((id) => brokers.get(id)?.rack))
}

/**
 * Returns undefined if the ISR may be in a single site. The setting is capped at the number of sites that have a
 * replica, just as `min.insync.replicas` is capped at the replication factor. During a reassignment, the cap is the
 * site count of the original or the target replicas, whichever is smaller. Call this function again when the replicas
 * or their racks change.
 */
export function siteRuleOf(
  image: Racks,
  minInsyncRacks: number,
  { original, target }: Placement
): SiteRule | undefined {
  if (minInsyncRacks <= 1) return undefined
  const needed = Math.min(minInsyncRacks, sitesOfBrokers(image, original).length, sitesOfBrokers(image, target).length)
  if (needed <= 1) return undefined
  const sites = new Map<number, string>()
  for (const id of [...original, ...target]) {
    const rack = image.brokers.get(id)?.rack
    if (rack) sites.set(id, siteOfRack(rack))
  }
  return { needed, siteOf: (broker) => sites.get(broker) }
}

/** The placement of a partition that is not being reassigned, in the form that `siteRuleOf` takes. */
export const staying = (replicas: readonly number[]): Placement => ({ original: replicas, target: replicas })

/**
 * Whether these replicas are enough to commit records. The leader uses this rule to advance the high watermark and to
 * accept writes. The controller uses it to decide whether a replica that leaves the ISR still has all committed records
 * (KIP-966). If the two used different rules, the controller could elect a replica that lacks acknowledged records.
 */
export function isEnoughInSync(members: readonly number[], minIsr: number, sites: SiteRule | undefined): boolean {
  return members.length >= minIsr && (sites === undefined || countSites(members, sites) >= sites.needed)
}

/** Whether these replicas are just enough to commit records, meaning that losing one of them could prevent commits. */
export function isBarelyEnough(members: readonly number[], minIsr: number, sites: SiteRule | undefined): boolean {
  if (sites === undefined) return members.length === minIsr
  const isNeeded = (id: number): boolean =>
    !isEnoughInSync(
      members.filter((other) => other !== id),
      minIsr,
      sites
    )
  return isEnoughInSync(members, minIsr, sites) && members.some(isNeeded)
}

/** This runs for every batch, so it allocates nothing. */
function countSites(members: readonly number[], { siteOf }: SiteRule): number {
  let count = 0
  for (let index = 0; index < members.length; index++) {
    const site = siteOf(members[index]!)
    let first = 0
    while (siteOf(members[first]!) !== site) first++
    if (site !== undefined && first === index) count++
  }
  return count
}
