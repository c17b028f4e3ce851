/** One fetch in so many begins with the least urgent topic, so that it does not starve. */
const REVERSED_EVERY = 10

/**
 * The order in which the `turn`th fetch of a session visits its partitions. Each fetch begins with another one, so that all get
 * their share. The topics of `priority` come first, in its order.
 */
export function fetchOrder<Partition extends { readonly topic: string }>(
  partitions: readonly Partition[],
  turn: number,
  priority: readonly string[]
): Partition[] {
  if (priority.length === 0) return rotate(partitions, turn)
  const ranks = [...priority, undefined].map((topic) =>
    partitions.filter((partition) =>
      topic === undefined ? !priority.includes(partition.topic) : partition.topic === topic
    )
  )
  if (turn % REVERSED_EVERY !== REVERSED_EVERY - 1)
    return ranks.flatMap((rank) => rotate(rank, turn - Math.floor(turn / REVERSED_EVERY)))
  // Ranks in the middle would starve between a busy first and a busy last one, so the lesser ranks take turns.
  const round = Math.floor(turn / REVERSED_EVERY)
  const [first = [], ...lesser] = ranks.filter((rank) => rank.length > 0)
  const visits = Math.floor(round / Math.max(1, lesser.length))
  return [...rotate(lesser.toReversed(), round), first].flatMap((rank) => rotate(rank, visits))
}

function rotate<Item>(items: readonly Item[], by: number): Item[] {
  const at = by % Math.max(1, items.length)
  return [...items.slice(at), ...items.slice(0, at)]
}
