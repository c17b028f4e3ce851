import type { Subtopology, TopicInfo, Topology } from './topology.ts'

/**
 * Describes the first difference between a group's topology and the one that a member offers, as a clause for an error
 * message. Returns undefined if they differ only in their epochs or in the order of their lists.
 */
export function firstDifference(stored: Topology, offered: Topology): string | undefined {
  const before = factsOf(stored)
  const after = factsOf(offered)
  for (const [subject, value] of after) {
    const old = before.get(subject)
    if (old === undefined) return `the new topology adds ${subject}`
    if (old !== value) return `the new topology changes ${subject} from ${old} to ${value}`
  }
  for (const subject of before.keys()) if (!after.has(subject)) return `the new topology lacks ${subject}`
  return undefined
}

/**
 * Flattens a topology into a map from the name of each element to its value. An element precedes its settings. The
 * value is empty if only the presence of the element matters.
 */
function factsOf({ subtopologies }: Topology): Map<string, string> {
  const facts = new Map<string, string>()
  for (const { subtopologyId } of subtopologies) facts.set(`subtopology ${subtopologyId}`, '')
  for (const subtopology of subtopologies) {
    const place = `in subtopology ${subtopology.subtopologyId}`
    for (const name of subtopology.sourceTopics) facts.set(`source topic ${name} ${place}`, '')
    for (const name of subtopology.repartitionSinkTopics)
      facts.set(`the output to repartition topic ${name} ${place}`, '')
    for (const info of subtopology.repartitionSourceTopics)
      addTopic(facts, `repartition topic ${info.name} ${place}`, info)
    for (const info of subtopology.stateChangelogTopics) addTopic(facts, `changelog topic ${info.name} ${place}`, info)
    for (const names of copartitionedNames(subtopology)) facts.set(`the join of ${names.join(', ')} ${place}`, '')
  }
  return facts
}

function addTopic(facts: Map<string, string>, topic: string, info: TopicInfo): void {
  facts.set(topic, '')
  facts.set(`the partition count of ${topic}`, numberOrDefault(info.partitions))
  facts.set(`the replication factor of ${topic}`, numberOrDefault(info.replicationFactor))
  for (const { key, value } of info.topicConfigs) facts.set(`config ${key} of ${topic}`, JSON.stringify(value))
}

const numberOrDefault = (value: number): string => (value > 0 ? String(value) : 'the default')

const copartitionedNames = ({ copartitionGroups, sourceTopics, repartitionSourceTopics }: Subtopology): string[][] =>
  copartitionGroups.map((group) =>
    [
      ...group.sourceTopics.map((index) => sourceTopics[index]!),
      ...group.repartitionSourceTopics.map((index) => repartitionSourceTopics[index]!.name)
    ].sort()
  )
