import type { ShareConsumer } from './share-consumer.ts'

type Take = ShareConsumer['take']

/** As at the leaders, one take in so many begins with a lesser topic, so that none starves. */
const TAKES_PER_REVERSAL = 10

/** A leader ranks only its own partitions by share.topic.priority, so this asks all leaders for the urgent topics first. */
export function takeByPriority(
  consumer: { readonly take: Take },
  topics: readonly string[],
  priority: () => readonly string[]
): Take {
  let takes = 0
  return async (options) => {
    for (const rank of inTurn(ranksOf(topics, priority()), ++takes).slice(0, -1)) {
      const deliveries = await consumer.take({ ...options, topics: rank, waitMs: 0 })
      if (deliveries.length > 0) return deliveries
    }
    return consumer.take(options)
  }
}

/** The topics by rank, the most urgent first. Those that the priority leaves out share the last rank. */
function ranksOf(topics: readonly string[], priority: readonly string[]): string[][] {
  const named = priority.filter((topic) => topics.includes(topic)).map((topic) => [topic])
  return [...named, topics.filter((topic) => !priority.includes(topic))].filter(({ length }) => length > 0)
}

/** The lesser ranks take turns at being first, or one in the middle would starve between two busy ones. */
function inTurn(ranks: string[][], take: number): string[][] {
  if (take % TAKES_PER_REVERSAL !== 0 || ranks.length < 2) return ranks
  const lesser = ranks.slice(1).toReversed()
  const first = (take / TAKES_PER_REVERSAL - 1) % lesser.length
  return [...lesser.slice(first), ...lesser.slice(0, first), ranks[0]!]
}
