import { chunksOf } from '@gregor/base'
import { checked } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import { isCopiedConfig } from '@gregor/metadata'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import type { LinkPorts } from '../ports.ts'
import { readBrokerSettings } from '../state/local-config.ts'
import { configShortfalls } from '../state/settings/cluster-configs.ts'
import { configDifference, fewestReplicas } from '../state/settings/topic-settings.ts'
import { type Comparison, type Problem, someOf } from '../state/task.ts'
import { configConverter } from '../state/topic-configs.ts'

const TOPICS_PER_REQUEST = 500

/** Compares the partition counts and the configs of all the topics, which the topic copier only visits in turns. */
export async function compareConfigs(ports: LinkPorts, { link, source, topics }: Comparison): Promise<Problem[]> {
  const { image } = ports
  const brokerSettings = await readBrokerSettings(ports)
  const convert = configConverter(link, brokerSettings)
  const resourceType = ConfigResourceType.topic
  const differences: Problem[] = []
  for (const names of chunksOf([...topics], TOPICS_PER_REQUEST)) {
    const resources = names.map((resourceName) => ({ resourceType, resourceName, configurationKeys: null }))
    const { results } = await source.cluster.request(DescribeConfigsApi, { resources })
    const listed = (await source.cluster.metadata(names)).topics
    const layouts = new Map(listed.map(({ name, partitions }) => [name, partitions.map((one) => one.replicaNodes)]))
    for (const { resourceName: topic, errorCode, errorMessage, configs } of results) {
      checked(errorCode, `the configs of topic ${topic}`, errorMessage)
      const converted = convert(configs)
      const overrides = image.configOverrides(resourceType, topic)
      const there = layouts.get(topic) ?? []
      const local = image.topicByName(topic)
      const here = local?.partitions.map(({ replicas }) => replicas) ?? []
      const isReturning = local !== undefined && image.mirrors.get(local.id)?.takeoverPoints !== undefined
      const shortfalls = configShortfalls(
        { configs, replicas: fewestReplicas(there) },
        { link, brokerSettings, overrides, isReturning, replicas: fewestReplicas(here) }
      )
      differences.push(...configDifference(topic, [...converted.rejections, ...shortfalls]))
      const wanted = new Map(Object.entries(converted.configs))
      const own = new Map([...overrides].filter(([key]) => isCopiedConfig(key, link)))
      wanted.set('partitions', String(there.length))
      own.set('partitions', String(here.length))
      const unequal = [...new Set([...wanted.keys(), ...own.keys()])]
        .filter((key) => wanted.get(key) !== own.get(key))
        .map(
          (key) => `${key} (${own.get(key) ?? 'the default'} here, ${wanted.get(key) ?? 'the default'} at the source)`
        )
      if (unequal.length === 0) continue
      const nextStep = `A running link copies these within seconds. \`gregor link status ${link.name}\` shows why it does not.`
      differences.push({
        code: 'configs-differ',
        message: `Topic ${topic} differs in ${someOf(unequal)}.`,
        nextStep,
        topic
      })
    }
  }
  return differences
}
