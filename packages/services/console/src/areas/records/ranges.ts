/** Returns the end offset of each partition in a range such as `0:5-90,1:0-12`. */
const endsOf = (range: string): Map<string, bigint> =>
  new Map(Array.from(range.matchAll(/(\d+):\d+-(\d+)/g), ([, partition, end]) => [partition!, BigInt(end!)]))

/** Whether `range` has offsets beyond the end of `other` in any partition. */
export function endsLater(range: string, other: string): boolean {
  const otherEnds = endsOf(other)
  return [...endsOf(range)].some(([partition, end]) => end > (otherEnds.get(partition) ?? 0n))
}
