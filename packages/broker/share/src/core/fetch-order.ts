/** Every Nth fetch starts with the lowest-priority topic, so that this topic does not starve. */
const REVERSED_EVERY = 10

/**
 * Returns the order in which a fetch visits the session's partitions. `turn` is the fetch's sequence number. For
 * fairness, each fetch starts with a different partition. Topics listed in `priority` come first, in the listed order.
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
  // The lower-priority topics take turns going first. Otherwise, the topics in the middle would starve whenever the
  // highest-priority and lowest-priority topics are both busy.
  const round = Math.floor(turn / REVERSED_EVERY)
  const [first = [], ...lesser] = ranks.filter((rank) => rank.length > 0)
  const visits = Math.floor(round / Math.max(1, lesser.length))
  return [...rotate(lesser.toReversed(), round), first].flatMap((rank) => rotate(rank, visits))
}

function rotate<Item>(items: readonly Item[], by: number): Item[] {
  const at = by % Math.max(1, items.length)
  return [...items.slice(at), ...items.slice(0, at)]
}
