import type { TopicsView } from '../cluster-view.ts'
import { type Assignment, filterPartitions, NO_PARTITIONS, subtract, union } from '../consumer/assignment.ts'
import type { NamedStatePartitions, StatePartitions } from './records.ts'

export const NO_STATES: StatePartitions = {
  initializing: NO_PARTITIONS,
  initialized: NO_PARTITIONS,
  deleting: new Set()
}

/** The ids of all topics for which the group may have state. */
export const topicsWithState = ({ initializing, initialized, deleting }: StatePartitions): ReadonlySet<string> =>
  new Set([...initializing.keys(), ...initialized.keys(), ...deleting])

/** Returns all partitions of the given topics, ignoring topics that do not exist. */
export function partitionsOfTopics(topics: TopicsView, names: Iterable<string>): Assignment {
  const partitions = new Map<string, readonly number[]>()
  for (const name of names) {
    const topic = topics.byName(name)
    if (topic !== undefined) partitions.set(topic.id, [...Array(topic.partitionCount).keys()])
  }
  return partitions
}

/** Returns the names of the given topics, ignoring topics that do not exist. */
export const namesOf = (topics: TopicsView, topicIds: Iterable<string>): readonly string[] =>
  [...topicIds].flatMap((topicId) => topics.nameOf(topicId) ?? [])

/** Whether the group has started to initialize the topic and has not deleted its share state since then. */
export const knowsTopic = ({ initializing, initialized }: StatePartitions, topicId: string): boolean =>
  initializing.has(topicId) || initialized.has(topicId)

/** The partitions that were added to the group's topics and have no state yet. The group will start them at offset 0. */
export const addedPartitions = (topics: TopicsView, states: StatePartitions): Assignment => {
  const known = union(states.initializing, states.initialized)
  return subtract(partitionsOfTopics(topics, namesOf(topics, known.keys())), known)
}

/**
 * If a topic is new to the group, marks all its partitions as initializing. Partitions that are added to the topic
 * later are never marked. This way, even a new coordinator can tell that they were added later.
 */
export function addNewTopics(states: StatePartitions, topics: Assignment): StatePartitions {
  const met = filterPartitions(topics, (topicId) => () => !knowsTopic(states, topicId))
  return {
    initializing: union(states.initializing, met),
    initialized: states.initialized,
    deleting: new Set([...states.deleting].filter((topicId) => !met.has(topicId)))
  }
}

export const markInitialized = (states: StatePartitions, partitions: Assignment): StatePartitions => ({
  initializing: subtract(states.initializing, partitions),
  initialized: union(states.initialized, partitions),
  deleting: states.deleting
})

export const markDeleting = (states: StatePartitions, topicIds: ReadonlySet<string>): StatePartitions => ({
  ...forgetTopics(states, (topicId) => topicIds.has(topicId)),
  deleting: new Set([...states.deleting, ...topicIds])
})

export function forgetTopics(states: StatePartitions, matches: (topicId: string) => boolean): StatePartitions {
  const without = (topics: Assignment): Assignment => new Map([...topics].filter(([topicId]) => !matches(topicId)))
  return {
    initializing: without(states.initializing),
    initialized: without(states.initialized),
    deleting: new Set([...states.deleting].filter((topicId) => !matches(topicId)))
  }
}

/** Converts partitions to their stored form. Omits deleted topics, because the share coordinators drop their state. */
export function withNames(states: StatePartitions, topics: TopicsView): NamedStatePartitions {
  const topicNames = new Map<string, string>()
  for (const topicId of topicsWithState(states)) {
    const name = topics.nameOf(topicId)
    if (name !== undefined) topicNames.set(topicId, name)
  }
  return { ...forgetTopics(states, (topicId) => !topicNames.has(topicId)), topicNames }
}
