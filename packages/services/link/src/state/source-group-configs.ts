import { chunksOf } from '@gregor/base'
import { checked, type ClientContext, type Cluster } from '@gregor/client'
import { ConfigResourceType, ConfigSource } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { ListConfigResourcesApi } from '@gregor/protocol/messages/list-config-resources'
import { configuredGroupsCall } from '../served/configured-groups.ts'
import { callSource } from '../served/source-call.ts'
import { isShareGroup, listGroupsAt } from './offsets/read-offsets.ts'
import type { SourceConfig } from './topic-configs.ts'

export interface SourceGroup {
  /** In lower case. Undefined if the group does not exist, although it may have configs. */
  readonly type: string | undefined
  /** Undefined if the link's user may not read them. */
  readonly configs: readonly SourceConfig[] | undefined
}

const GROUPS_PER_REQUEST = 100

/**
 * Describes the wanted groups whose configs may matter, and the groups in `also`. Only their own configs matter for
 * classic groups, so those are left out unless they are known to have some.
 */
export async function readGroupConfigs(
  source: ClientContext,
  isWanted: (group: string) => boolean,
  also: readonly string[]
): Promise<Map<string, SourceGroup>> {
  const { cluster } = source
  const brokers = [...(await cluster.refresh()).keys()]
  const listed = (await Promise.all(brokers.map(async (id) => listGroupsAt(await cluster.broker(id))))).flat()
  const types = new Map(
    listed.map((group) => [group.groupId, isShareGroup(group) ? 'share' : group.groupType.toLowerCase() || 'classic'])
  )
  const configured = await listConfigured(source)
  const modern = [...types].filter(([, type]) => type !== 'classic').map(([group]) => group)
  const names = [...new Set([...(configured ?? []), ...modern, ...also])].filter(isWanted)
  const isPlain = (group: string): boolean => configured?.has(group) === false
  const found = new Map<string, SourceGroup>()
  let inherited: SourceGroup['configs']
  for (const chunk of chunksOf(names, GROUPS_PER_REQUEST)) {
    // All groups without configs of their own have the same description.
    const described = await describe(
      cluster,
      inherited === undefined ? chunk : chunk.filter((group) => !isPlain(group))
    )
    inherited ??= [...described.values()].find((configs) =>
      configs?.every((one) => one.configSource !== ConfigSource.group)
    )
    for (const group of chunk) {
      const type = types.get(group)
      // Without the permission, assume that only a queue depends on what it inherits.
      const configs =
        described.get(group) ?? (isPlain(group) ? (inherited ?? (type === 'share' ? undefined : [])) : undefined)
      found.set(group, { type, configs })
    }
  }
  return found
}

/** Returns undefined if the source cannot tell. Kafka can from 4.1 on (KIP-1142). */
async function listConfigured(source: ClientContext): Promise<ReadonlySet<string> | undefined> {
  const broker = await source.cluster.any()
  if ((broker.served.get(ListConfigResourcesApi.key)?.max ?? 0) < 1) return undefined
  const request = { resourceTypes: [ConfigResourceType.group] }
  const { errorCode, configResources } = await broker.request(ListConfigResourcesApi, request, { min: 1 })
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    const names = await callSource(source, configuredGroupsCall, {})
    return names && new Set(names)
  }
  checked(errorCode, 'the list of groups with configs')
  return new Set(configResources.map(({ resourceName }) => resourceName))
}

async function describe(cluster: Cluster, groups: readonly string[]): Promise<Map<string, SourceGroup['configs']>> {
  if (groups.length === 0) return new Map()
  const resources = groups.map((resourceName) => ({
    resourceType: ConfigResourceType.group,
    resourceName,
    configurationKeys: null
  }))
  const { results } = await cluster.request(DescribeConfigsApi, { resources })
  return new Map(
    results.map(({ resourceName: group, errorCode, errorMessage, configs }) => {
      if (errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED) return [group, undefined]
      // Groups have no configs before Kafka 4.0.
      if (errorCode !== ErrorCode.INVALID_REQUEST) checked(errorCode, `the configs of group ${group}`, errorMessage)
      return [group, configs]
    })
  )
}
