export function firstRepeated<Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): Item | undefined {
  const seen = new Set<unknown>()
  for (const item of items) {
    const key = keyOf(item)
    if (seen.has(key)) return item
    seen.add(key)
  }
  return undefined
}

/** Sorts by code units, so that every broker gets the same order. */
export const sortedBy = <Item>(items: readonly Item[], keyOf: (item: Item) => string | number): Item[] =>
  items.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)))
