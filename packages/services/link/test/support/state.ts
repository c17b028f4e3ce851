import type { TopicId } from '@gregor/base'
import type { Link, Mirror, TopicImage } from '@gregor/metadata'
import type { MirrorTopic } from '../../src/state/task.ts'

export const linkWith = (fields: Partial<Link> = {}): Link => ({
  name: 'dr',
  bootstrap: ['source:9092'],
  sourceClusterId: 'source',
  state: 'running',
  topics: ['*'],
  excludedTopics: [],
  groups: ['*'],
  copiesAcls: true,
  schemas: 'topic',
  keepsRecords: false,
  forwardsWrites: false,
  ...fields
})

/** A mirror whose topic id is `NAME-id`, and whose partitions are in leader epoch 100. */
export function mirrorTopic(name: string, partitions: number, fields: Partial<Mirror> = {}): MirrorTopic {
  const id = `${name}-id` as TopicId
  const topic = { id, name, partitions: Array.from({ length: partitions }, () => ({ leaderEpoch: 100 })) }
  const mirror: Mirror = { link: 'dr', topicId: id, hasSourceId: true, state: 'copying', sinceMs: 0, ...fields }
  return { mirror, topic: topic as unknown as TopicImage }
}
