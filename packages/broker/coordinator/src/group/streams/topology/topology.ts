import { listText } from '@gregor/base/format'
import type { Subtopology, Topology } from '@gregor/protocol/messages/streams-group-heartbeat'

export type { Subtopology, TopicInfo, Topology } from '@gregor/protocol/messages/streams-group-heartbeat'

/** The topics that the tasks of a subtopology read. Task N reads partition N of each. */
export const inputTopics = (subtopology: Subtopology): string[] => [
  ...subtopology.sourceTopics,
  ...subtopology.repartitionSourceTopics.map(({ name }) => name)
]

export const isStateful = (subtopology: Subtopology): boolean => subtopology.stateChangelogTopics.length > 0

/** The source, repartition and changelog topics, sorted and without duplicates. */
export function requiredTopics({ subtopologies }: Topology): string[] {
  const names = subtopologies.flatMap((subtopology) => [
    ...inputTopics(subtopology),
    ...subtopology.stateChangelogTopics.map(({ name }) => name)
  ])
  return [...new Set(names)].sort()
}

/** Lists the first few names, so that a message stays short for a topology with hundreds of topics. */
export const summarize = (names: readonly string[]): string => listText(names, NAMES_LISTED)

const NAMES_LISTED = 3
