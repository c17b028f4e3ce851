/**
 * Puts each item into one of `binCount` bins, so that bin sizes differ by at most one. `before` lists the bins that
 * each item was in previously. An item stays in one of those bins if the bin has space. Returns the bin of each item.
 */
export function spread(before: readonly (readonly number[])[], binCount: number): readonly number[] {
  const least = Math.floor(before.length / binCount)
  const sizes = Array<number>(binCount).fill(0)
  const bins = Array<number | undefined>(before.length).fill(undefined)
  /** The number of bins that may still grow to `least` + 1 items. */
  let extras = before.length % binCount
  const isShort = (bin: number): boolean => sizes[bin]! < least
  const hasCapacity = (bin: number): boolean => isShort(bin) || (sizes[bin] === least && extras > 0)
  const place = (choose: (item: number) => number | undefined): void => {
    for (const item of bins.keys()) {
      const bin = bins[item] === undefined ? choose(item) : undefined
      if (bin === undefined) continue
      bins[item] = bin
      if (sizes[bin]!++ === least) extras--
    }
  }
  place((item) => before[item]!.find(isShort))
  place((item) => before[item]!.find(hasCapacity))
  // The remaining items are distributed round-robin, so that a member's partitions span topics and brokers.
  const open = [...sizes.keys()]
  let turn = 0
  place(() => {
    while (!hasCapacity(open[turn]!)) turn++
    open.push(open[turn]!)
    return open[turn++]
  })
  return bins as number[]
}
