import { allTopicKeys, ConfigResourceType, resolveTopicConfig } from '@gregor/config'
import { type HttpRequest, permissions, topicConfigOf, configSourcesOf } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'
import { extentsOf } from '../topics/extents.ts'
import { offsetsAt } from '../topics/offsets.ts'
import { tieredSizes } from '../topics/tier.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { ConfigEdit, ConfigEffect } from './responses.ts'
import { effectsOf, type PartitionFacts } from './effects.ts'

export async function foreseeTopic(
  request: HttpRequest,
  name: string,
  { key, to }: ConfigEdit
): Promise<ConfigEffect[]> {
  const { node } = request
  const { image } = node.metadata
  const topic = topicOf(request, permissions.topic.alterConfigs, name)
  const overrides = new Map(image.configOverrides(ConfigResourceType.topic, name))
  if (to === null) overrides.delete(key)
  else overrides.set(key, to)
  const after = resolveTopicConfig(overrides, configSourcesOf(node))
  return effectsOf({
    before: topicConfigOf(node, name),
    after,
    partitions: await measure(request, topic, after['retention.ms']),
    checkEveryMs: node.config.values['log.retention.check.interval.ms']
  })
}

async function measure(
  request: HttpRequest,
  { name, partitions }: TopicImage,
  retentionMs: number
): Promise<PartitionFacts[]> {
  const { starts, ends, sizes } = await extentsOf(request, partitions)
  const tiered = topicConfigOf(request.node, name)['remote.storage.enable']
    ? await tieredSizes(request, name)
    : undefined
  const oldestMs = Math.max(0, Math.floor(request.node.clock.wallMs() - retentionMs))
  const kept = retentionMs < 0 ? starts : await offsetsAt(request.session.cluster, partitions, oldestMs)
  return partitions.map((partition) => {
    const [start, end, firstKept] = [starts, ends, kept].map((offsets) => offsets.get(partition)?.offset)
    const upTo = (offset?: number) => (start === undefined || offset === undefined ? undefined : offset - start)
    return {
      replicas: partition.replicas.length,
      inSync: partition.isr.length,
      bytes: tiered === undefined ? sizes(partition.leader, partition) : tiered.get(partition.partition),
      records: upTo(end),
      expired: upTo(firstKept === -1 ? end : firstKept)
    }
  })
}

export function foreseeBroker({ key }: ConfigEdit): ConfigEffect[] {
  const heir = [...allTopicKeys.values()].find(({ brokerDefault }) => brokerDefault === key)
  if (heir === undefined) return []
  const isHarmful = /^(?:retention|cleanup|unclean)\./.test(heir.name)
  const risk = isHarmful ? ' It can delete their records.' : ''
  return [{ text: `This change applies to all topics that do not set ${heir.name}.${risk}`, isHarmful }]
}
