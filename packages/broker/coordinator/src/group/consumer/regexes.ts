import { compilePattern, type Pattern } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { GroupContext } from '../context.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember, ConsumerRecord } from './records.ts'
import { rejection, type Rejection } from './responses.ts'
import { normalizedNames, type Regexes, sameNames } from './subscriptions.ts'

/**
 * After this many changes without a heartbeat, a group stops collecting names and matches all topics again. An empty
 * group would otherwise collect them indefinitely.
 */
const CHANGED_TOPICS_MAX = 1000

interface UpdatedRegexes {
  readonly topics: Regexes
  readonly records: readonly ConsumerRecord[]
}

/**
 * Updates the set of topics that match the group's regular expressions. Called after `member` has changed. A new
 * expression is matched against all topics. An existing expression is matched only against topics that were created or
 * deleted since the last update. A topic can match only if this member is authorized to see it. Unused expressions are
 * deleted.
 */
export function updateRegexes(
  context: GroupContext,
  group: ConsumerGroup,
  change: {
    readonly memberId: string
    readonly member: ConsumerMember
    readonly replaces: string | undefined
    readonly seesTopic: ((topic: string) => boolean) | undefined
  }
): UpdatedRegexes | { readonly rejection: Rejection } {
  const { member, seesTopic = () => true } = change
  const wanted = regexesAfter(group, change)
  const soft = context.softStateOf(group.groupId)
  const topics = new Map<string, readonly string[]>()
  const records: ConsumerRecord[] = []
  for (const regex of wanted) {
    const before = group.regexes.get(regex)?.topics
    const names = before !== undefined && soft.changedTopics?.size === 0 ? before : resolve(regex, before)
    if (typeof names === 'string') {
      if (regex !== member.subscribedTopicRegex) continue
      const message = `The regular expression ${regex} is not valid: ${names}`
      return { rejection: rejection(ErrorCode.INVALID_REGULAR_EXPRESSION, message) }
    }
    topics.set(regex, names)
    if (before !== undefined && sameNames(before, names)) continue
    const value = { topics: names, version: context.state.topicChanges, timestamp: context.now.wallMs }
    records.push({ type: 'consumer-regex', group: group.groupId, regex, value })
  }
  for (const regex of group.regexes.keys()) {
    if (!wanted.has(regex)) records.push({ type: 'consumer-regex', group: group.groupId, regex, value: null })
  }
  soft.changedTopics = wanted.size > 0 ? new Set() : undefined
  return { topics, records }

  /** Returns the matching topics, or an error message if the expression is invalid. */
  function resolve(regex: string, before: readonly string[] | undefined): readonly string[] | string {
    const pattern = compilePattern(regex)
    if (typeof pattern === 'string') return pattern
    const matches: Pattern = (name) => pattern(name) && seesTopic(name)
    const { changedTopics } = soft
    const existing = context.cluster.topics
    if (before === undefined || changedTopics === undefined)
      return normalizedNames([...existing.names()].filter(matches))
    const stillThere = [...changedTopics].filter((name) => existing.byName(name) !== undefined)
    const unchanged = before.filter((name) => !changedTopics.has(name))
    return normalizedNames([...unchanged, ...stillThere.filter(matches)])
  }
}

function regexesAfter(
  group: ConsumerGroup,
  { memberId, member, replaces }: Parameters<typeof updateRegexes>[2]
): ReadonlySet<string> {
  const regexes = new Set<string>()
  for (const [id, { subscribedTopicRegex }] of group.members.entries()) {
    if (id !== memberId && id !== replaces && subscribedTopicRegex !== null) regexes.add(subscribedTopicRegex)
  }
  if (member.subscribedTopicRegex !== null) regexes.add(member.subscribedTopicRegex)
  return regexes
}

/** Notes that topics were created or deleted. Each group rechecks its regular expressions on its next heartbeat. */
export function noteChangedTopics({ state }: GroupContext, names: ReadonlySet<string>): void {
  state.topicChanges++
  for (const soft of state.consumerSoftState.values()) {
    const { changedTopics } = soft
    if (changedTopics === undefined) continue
    if (changedTopics.size + names.size > CHANGED_TOPICS_MAX) soft.changedTopics = undefined
    else for (const name of names) changedTopics.add(name)
  }
}

/** Makes each group match its regular expressions against all topics on its next heartbeat. */
export function noteChangedAcls({ state }: GroupContext): void {
  state.topicChanges++
  for (const soft of state.consumerSoftState.values()) soft.changedTopics = undefined
}
