import { checked } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import { AclOperation, isJobResource, type Link, type LinkProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { MetadataApi, type MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import type { Source } from '../source.ts'
import { listGroupsAt } from '../state/offsets/read-offsets.ts'
import { schemasTopic } from '../state/select-topics.ts'
import { problemOf } from './context.ts'

export interface SourceTopic extends MetadataResponseTopic {
  readonly topic: string
}

/** The value of an authorized-operations field (KIP-430) if the broker did not compute it. */
const NOT_COMPUTED = -(2 ** 31)

export const isDenied = (operations: number, operation: number): boolean =>
  operations !== NOT_COMPUTED && (operations & (1 << operation)) === 0

/** Returns the topics that the link's user may describe, sorted by name. */
export async function listSourceTopics({ cluster }: Source): Promise<SourceTopic[]> {
  const request = { topics: null, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true }
  const { topics } = await cluster.request(MetadataApi, request, { min: 8 })
  return topics
    .filter(({ isInternal, name }) => !isInternal || name === schemasTopic)
    .map((topic) => ({ ...topic, topic: topic.name ?? '' }))
    .sort((a, b) => (a.topic < b.topic ? -1 : 1))
}

/** Returns the groups that the link's user may describe, sorted by name. */
export async function listSourceGroups({ cluster }: Source): Promise<string[]> {
  const brokers = [...(await cluster.brokers()).keys()]
  const lists = await Promise.all(brokers.map(async (id) => listGroupsAt(await cluster.broker(id))))
  return lists.flatMap((groups) => groups.map(({ groupId }) => groupId)).sort()
}

export function missingPermissions(
  topics: readonly SourceTopic[],
  { forwardsWrites }: Pick<Link, 'forwardsWrites'>
): LinkProblem[] {
  const { read, describeConfigs, write } = AclOperation
  const needed = { Read: read, DescribeConfigs: describeConfigs, ...(forwardsWrites && { Write: write }) }
  return Object.entries(needed).flatMap(([name, operation]) => {
    const denied = topics
      .filter((one) => isDenied(one.topicAuthorizedOperations, operation))
      .map(({ topic }) => topic)
      .filter((topic) => operation !== write || (topic !== schemasTopic && !isJobResource(topic)))
    const flags = denied.includes(schemasTopic) ? '--exclude and --schemas none' : '--exclude'
    return problemOf(
      denied,
      'source-permission-missing',
      `the link's user lacks ${name} on these topics at the source`,
      `At the source, grant the link's user ${name} on the topics, or leave them out with ${flags}.`
    )
  })
}

/**
 * Reads one of the JSON configs that describe a Gregor cluster's mirrors. The result is empty if the source is not a
 * Gregor cluster.
 */
export async function readJsonConfig<Value>(
  { cluster }: Pick<Source, 'cluster'>,
  topics: readonly string[],
  key: string
): Promise<ReadonlyMap<string, Value>> {
  if (topics.length === 0) return new Map()
  const resourceType = ConfigResourceType.topic
  const resources = topics.map((resourceName) => ({ resourceType, resourceName, configurationKeys: [key] }))
  const { results } = await cluster.request(DescribeConfigsApi, { resources })
  return new Map(
    results.flatMap(({ errorCode, errorMessage, resourceName, configs }) => {
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return []
      checked(errorCode, `the configs of topic ${resourceName}`, errorMessage)
      const value = configs.find(({ name }) => name === key)?.value
      return value == null ? [] : [[resourceName, JSON.parse(value) as Value] as const]
    })
  )
}
