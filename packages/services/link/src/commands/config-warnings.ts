import { chunksOf, entryOf } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { type Link, type LinkProblem, mirrorFactor } from '@gregor/metadata'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import type { Source } from '../source.ts'
import { readBrokerSettings } from '../state/local-config.ts'
import { configShortfalls, UNCLEAN, wantedConfigs } from '../state/settings/cluster-configs.ts'
import { fewestReplicas } from '../state/settings/topic-settings.ts'
import { someOf } from '../state/task.ts'
import { configConverter } from '../state/topic-configs.ts'
import { type CommandContext, problem, problemOf } from './context.ts'
import type { SourceTopic } from './source-topics.ts'

const TOPICS_PER_REQUEST = 500

/** Predicts the configs that new mirrors will have differently. */
export async function configWarnings(
  context: CommandContext,
  { cluster }: Source,
  link: Link,
  topics: readonly SourceTopic[]
): Promise<LinkProblem[]> {
  if (topics.length === 0) return []
  const brokerSettings = await readBrokerSettings(context)
  const convert = configConverter(link, brokerSettings)
  const replicas = mirrorFactor(context.image, Number(brokerSettings.get('default.replication.factor') ?? 1))
  const byName = new Map(topics.map((one) => [one.topic, one]))
  const topicsByReason = new Map<string, string[]>()
  const unclean: string[] = []
  for (const chunk of chunksOf([...byName.keys()], TOPICS_PER_REQUEST)) {
    const resourceType = ConfigResourceType.topic
    const resources = chunk.map((resourceName) => ({ resourceType, resourceName, configurationKeys: null }))
    for (const { resourceName: name, configs } of (await cluster.request(DescribeConfigsApi, { resources })).results) {
      const source = { configs, replicas: fewestReplicas(byName.get(name)!.partitions.map((one) => one.replicaNodes)) }
      const empty = { link, replicas, brokerSettings, overrides: new Map() }
      const mirror = { ...empty, overrides: wantedConfigs(source, empty) }
      for (const reason of [...convert(configs).rejections, ...configShortfalls(source, mirror)])
        entryOf(topicsByReason, reason, () => []).push(name)
      const isUnclean = configs.some((one) => one.name === UNCLEAN && one.value === 'true')
      if (isUnclean && (mirror.overrides.get(UNCLEAN) ?? brokerSettings.get(UNCLEAN)) !== 'true') unclean.push(name)
    }
  }
  const nextStep = `Records and the other configs are copied. \`gregor link status ${link.name}\` lists what differs.`
  return [
    ...Array.from(topicsByReason, ([reason, names]) =>
      problem('config-not-copied', `a config of ${someOf(names)} will differ: ${reason}`, nextStep)
    ),
    ...problemOf(
      unclean,
      'config-kept-safer',
      `${UNCLEAN} is true by default at the source, but stays false here for these topics`,
      'If availability matters more than their records, set it here with `gregor topics alter`.'
    )
  ]
}
