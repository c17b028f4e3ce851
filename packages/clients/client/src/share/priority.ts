import type { ShareConsumer } from './share-consumer.ts'

type Take = ShareConsumer['take']

/** Every Nth `take` starts with a lower-priority topic, so that no topic is starved. Leaders use the same rule. */
const TAKES_PER_REVERSAL = 10

/**
 * Each leader applies share.topic.priority only to its own partitions, so this function polls all the leaders for one
 * priority level at a time.
 */
export function takeByPriority(
  consumer: { readonly take: Take },
  topics: readonly string[],
  priority: () => readonly string[]
): Take {
  let takes = 0
  return async (options) => {
    for (const rank of rotated(ranksOf(topics, priority()), ++takes).slice(0, -1)) {
      const deliveries = await consumer.take({ ...options, topics: rank, waitMs: 0 })
      if (deliveries.length > 0) return deliveries
    }
    return consumer.take(options)
  }
}

/** Groups the topics by rank, highest priority first. Unlisted topics share the last rank. */
function ranksOf(topics: readonly string[], priority: readonly string[]): string[][] {
  const named = priority.filter((topic) => topics.includes(topic)).map((topic) => [topic])
  return [...named, topics.filter((topic) => !priority.includes(topic))].filter(({ length }) => length > 0)
}

/**
 * Returns the order in which to poll the priority levels. Every Nth `take` starts with one of the lower levels, chosen
 * round-robin. If it always started with the lowest level, the middle levels would starve whenever the highest and the
 * lowest were both busy.
 */
function rotated(ranks: string[][], take: number): string[][] {
  if (take % TAKES_PER_REVERSAL !== 0 || ranks.length < 2) return ranks
  const lower = ranks.slice(1).toReversed()
  const first = (take / TAKES_PER_REVERSAL - 1) % lower.length
  return [...lower.slice(first), ...lower.slice(0, first), ranks[0]!]
}
