import type { ConfigEntry } from '@gregor/admin/configs'
import type { ListedGroup } from '@gregor/admin/groups'
import { checkTopicConfigs } from '@gregor/config'
import { copyName } from './mirror-file.ts'

export interface KafkaTopic {
  readonly name: string
  readonly partitions: number
  readonly configs: readonly Pick<ConfigEntry, 'name' | 'value' | 'source'>[]
}

/** These belong to Kafka's brokers, or would make Gregor refuse old records or give them new timestamps. */
const neverCopied = [
  'follower.replication.throttled.replicas',
  'leader.replication.throttled.replicas',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.type',
  'min.insync.replicas',
  'remote.storage.enable',
  'unclean.leader.election.enable'
]

/** The configs that MirrorMaker must leave out: one that Gregor refuses would keep it from creating the topic. */
export function excludedConfigs(topics: readonly KafkaTopic[]): string[] {
  const refused = topics
    .flatMap(({ configs }) => configs)
    .filter(({ name, value }) => value !== null && !checkTopicConfigs(new Map([[name, value]])).ok)
  return [...new Set([...neverCopied, ...refused.map(({ name }) => name)])].toSorted()
}

/** MirrorMaker knows only the offsets of consumers. */
export const hasOffsets = ({ type }: Pick<ListedGroup, 'type'>): boolean => type !== 'share'

/** What the user must bring along by hand, a sentence each. */
export function leftBehind(
  topics: readonly KafkaTopic[],
  groups: readonly Pick<ListedGroup, 'id' | 'type'>[]
): string[] {
  const excluded = excludedConfigs(topics)
  const configs = topics.flatMap(({ name: topic, configs: all }) =>
    all
      .filter(({ name, source }) => source === 'topic' && excluded.includes(name))
      .map(({ name, value }) => `${name}=${value} of ${topic}`)
  )
  const renamed = topics.filter(({ name }) => copyName(name) !== name).map(({ name }) => copyName(name))
  const queues = groups.filter((group) => !hasOffsets(group)).map(({ id }) => id)
  return [
    'Users, ACLs, quotas, and the configs of brokers and groups: set them in Gregor before clients move.',
    'Offsets and topic ids: records get new offsets, so one that is stored outside of a group is wrong in Gregor.',
    'Transactions: committed records arrive as plain ones, and some arrive twice if MirrorMaker crashes.',
    ...(configs.length > 0 ? [`These topic configs; set those that you need at the end: ${some(configs)}.`] : []),
    ...(renamed.length > 0 ? [`Names that end in "heartbeats": the copies are called ${some(renamed)}.`] : []),
    ...(queues.length > 0 ? [`The progress of share groups; let them finish in Kafka: ${some(queues)}.`] : [])
  ]
}

const NAMED_MAX = 10

/** The first of many names. */
export const some = (names: readonly string[]): string =>
  names.slice(0, NAMED_MAX).join(', ') + (names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '')
