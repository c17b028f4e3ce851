/**
 * Returns the site of a `broker.rack`: `paris/2` is in the site `paris`. A rack without a slash is a site of its own.
 * A leading slash belongs to the name, as in Hadoop's `/paris/2`.
 */
export function siteOfRack(rack: string): string {
  const slash = rack.indexOf('/', 1)
  return slash < 0 ? rack : rack.slice(0, slash)
}

/** Whether a rack has the form `site/zone`. */
export const namesSite = (rack: string): boolean => siteOfRack(rack) !== rack

/** Returns the distinct sites of these racks. A broker without a rack could be anywhere, so it is in no site. */
export function sitesOfRacks(racks: readonly (string | null | undefined)[]): string[] {
  return [...new Set(racks.flatMap((rack) => (rack ? siteOfRack(rack) : [])))]
}

/**
 * Returns the position of a rack in `gregor.leader.racks`, whose entries are racks or sites. Lower is better. Racks
 * that match no entry share the position after the last entry.
 */
export function rankOfRack(preferred: readonly string[], rack: string | null | undefined): number {
  const index = rack ? preferred.findIndex((entry) => entry === rack || entry === siteOfRack(rack)) : -1
  return index < 0 ? preferred.length : index
}
