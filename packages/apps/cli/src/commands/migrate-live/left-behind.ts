import type { ConfigEntry } from '@gregor/admin/configs'
import type { ListedGroup } from '@gregor/admin/groups'
import { some } from '@gregor/admin/health'
import { checkTopicConfigs } from '@gregor/config'
import { copyName } from './mirror-file.ts'

export interface KafkaTopic {
  readonly name: string
  readonly partitions: number
  readonly configs: readonly Pick<ConfigEntry, 'name' | 'value' | 'source'>[]
}

/** These configs either apply only to Kafka, or would make Gregor reject old records or change their timestamps. */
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

/**
 * Returns the configs that MirrorMaker must not copy. These include every config that Gregor rejects, because
 * MirrorMaker would fail to create a topic with such a config.
 */
export function excludedConfigs(topics: readonly KafkaTopic[]): string[] {
  const rejected = topics
    .flatMap(({ configs }) => configs)
    .filter(({ name, value }) => value !== null && !checkTopicConfigs(new Map([[name, value]])).ok)
  return [...new Set([...neverCopied, ...rejected.map(({ name }) => name)])].toSorted()
}

/** MirrorMaker translates only the offsets of consumer groups. */
export const hasOffsets = ({ type }: Pick<ListedGroup, 'type'>): boolean => type !== 'share'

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
  const listed = (what: string, names: string[]) => (names.length > 0 ? [`${what} ${some(names)}.`] : [])
  return [
    'Users, ACLs, quotas, and broker and group configs: set them in Gregor before you move the clients.',
    'Offsets and topic ids: records get new offsets, so an offset that is stored outside a consumer group is not valid in Gregor.',
    'Transactions: committed records are copied as non-transactional records, and some are duplicated if MirrorMaker crashes.',
    ...listed('These topic configs, which you can set after the migration:', configs),
    ...listed('Topic names that end in "heartbeats". In Gregor, these topics are named', renamed),
    ...listed('The progress of share groups. Let these groups finish their work in Kafka:', queues)
  ]
}
