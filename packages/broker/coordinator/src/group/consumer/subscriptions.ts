import type { TopicsView } from '../cluster-view.ts'
import { compareText } from './assignors/assignor.ts'
import type { ConsumerMember } from './records.ts'

/** The members of a group by id, before or after a change. */
export type Members = ReadonlyMap<string, ConsumerMember>
/** The topics that match each regular expression of a group. */
export type Regexes = ReadonlyMap<string, readonly string[]>

/** The names of the topics that a member subscribes to, including topics that do not exist. */
export function* topicsOf(
  { subscribedTopicNames, subscribedTopicRegex }: ConsumerMember,
  regexes: Regexes
): Generator<string> {
  yield* subscribedTopicNames
  if (subscribedTopicRegex !== null) yield* regexes.get(subscribedTopicRegex) ?? []
}

export const sameSubscription = (left: ConsumerMember, right: ConsumerMember): boolean =>
  left.subscribedTopicRegex === right.subscribedTopicRegex &&
  sameNames(left.subscribedTopicNames, right.subscribedTopicNames)

export function subscribedTopics(members: Members, regexes: Regexes): ReadonlySet<string> {
  const names = new Set<string>()
  let last: ConsumerMember | undefined
  for (const member of members.values()) {
    // Skip duplicate subscriptions. A group may have thousands of members, and they usually subscribe to the same
    // topics.
    if (last !== undefined && sameSubscription(last, member)) continue
    last = member
    for (const name of topicsOf(member, regexes)) names.add(name)
  }
  return names
}

/** Sorts the names and drops duplicates, so that equal subscriptions are equal lists. */
export const normalizedNames = (names: readonly string[]): readonly string[] => [...new Set(names)].sort(compareText)

export const sameNames = (left: readonly string[], right: readonly string[]): boolean =>
  left.length === right.length && left.every((name, index) => name === right[index])

/** Hashes the topics' names, ids and partition counts to detect changes. Returns 0 if none of the topics exists. */
export function hashTopics(topics: TopicsView, names: ReadonlySet<string>): number {
  let text = ''
  for (const name of [...names].sort(compareText)) {
    const topic = topics.byName(name)
    if (topic !== undefined) text += `${name} ${topic.id} ${topic.partitionCount}\n`
  }
  return text === '' ? 0 : hash53(text)
}

const TWO_TO_32 = 2 ** 32

/** Combines two 32-bit multiplicative hashes into 53 bits, the most that a number can hold exactly. */
export function hash53(text: string): number {
  let low = 0x811c9dc5
  let high = 0x9e3779b9
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index)
    low = Math.imul(low ^ unit, 0x01000193)
    high = Math.imul(high ^ unit, 0x85ebca6b)
    high = (high << 13) | (high >>> 19)
  }
  return ((high >>> 11) & 0x1fffff) * TWO_TO_32 + (low >>> 0)
}
