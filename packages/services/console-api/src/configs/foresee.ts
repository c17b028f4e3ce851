import { extentsOf, leaderOffsets } from '@gregor/admin/topics'
import { allTopicKeys, ConfigResourceType, resolveTopicConfig } from '@gregor/config'
import { type HttpRequest, permissions, topicConfigOf, configSourcesOf } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'
import { sizesOf } from '../topics/sizes.ts'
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
  const { cluster } = request.session
  const extents = await extentsOf(cluster, partitions, sizesOf(request, partitions))
  const tiered = topicConfigOf(request.node, name)['remote.storage.enable']
    ? await tieredSizes(request, name)
    : undefined
  const oldestMs = Math.max(0, Math.floor(request.node.clock.wallMs() - retentionMs))
  const kept = retentionMs < 0 ? undefined : await leaderOffsets(cluster, partitions, oldestMs)
  return partitions.map((partition, index) => {
    const { startOffset: start, endOffset: end, sizeBytes } = extents[index]!
    const firstKept = kept === undefined ? start : (kept.get(partition)?.offset ?? null)
    const upTo = (offset: number | null) => (start === null || offset === null ? undefined : offset - start)
    return {
      replicas: partition.replicas.length,
      inSync: partition.isr.length,
      bytes: tiered === undefined ? (sizeBytes ?? undefined) : tiered.get(partition.partition),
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
