import type { LinkedJob } from '@gregor/metadata'
import { nameMatcher } from '../select-topics.ts'

interface Selection {
  readonly topics?: readonly string[] | undefined
  readonly excludedTopics?: readonly string[] | undefined
}

/**
 * Adjusts the topics that a command has selected, so that a job's state changes sides together with its last output, or
 * with a sink's first input. `candidates` are the topics that have not changed sides yet.
 */
export function withJobTopics<Item extends { readonly topic: string }>(
  candidates: readonly Item[],
  selected: readonly Item[],
  jobs: readonly LinkedJob[],
  { topics: patterns = [], excludedTopics = [] }: Selection
): Item[] {
  const isExcluded = nameMatcher(excludedTopics)
  const waiting = new Set(candidates.map(({ topic }) => topic))
  const chosen = new Set(selected.map(({ topic }) => topic))
  const choose = (topics: readonly string[]): void => {
    for (const topic of topics) if (!isExcluded(topic)) chosen.add(topic)
  }
  for (const { stateTopic, topics } of jobs) if (patterns.includes(stateTopic)) choose(topics)
  for (const { stateTopic, topics, rejects, isSink } of jobs) {
    const left = topics.filter((topic) => waiting.has(topic))
    const isChosen = (topic: string): boolean => chosen.has(topic)
    const moves = left.length === 0 ? isChosen(stateTopic) : isSink ? left.some(isChosen) : left.every(isChosen)
    if (moves) choose([stateTopic, ...rejects])
    else chosen.delete(stateTopic)
  }
  return candidates.filter(({ topic }) => chosen.has(topic))
}
