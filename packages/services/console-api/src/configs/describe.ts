import { connectionFor, requestName, type Resource, resourceText } from '@gregor/admin/configs'
import { checked } from '@gregor/client'
import { HttpError, type HttpRequest, type Permission, permissions, configSourcesOf } from '@gregor/http'
import { isCopiedConfig, isReadOnly } from '@gregor/metadata'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import type { ConfigList, ConfigRow } from './responses.ts'
import { configRow } from './rows.ts'

export function resourceOf({ param }: HttpRequest): Resource {
  const kind = param('type')
  if (kind === 'topic' || kind === 'group' || kind === 'broker') return { kind, name: param('name') }
  throw new HttpError(404, 'Only topics, groups and brokers have configs.')
}

export function permissionOn(
  { kind, name }: Resource,
  operation: 'describeConfigs' | 'alterConfigs'
): [Permission, string?] {
  return kind === 'broker' ? [permissions.cluster[operation]] : [permissions[kind][operation], name]
}

export async function listConfigs(request: HttpRequest): Promise<ConfigList> {
  const change = request.caller.lacks(...permissionOn(resourceOf(request), 'alterConfigs'))
  const configs = await configRows(request, null)
  return { configs, copied: copiedConfigs(request, configs), denied: { change } }
}

function copiedConfigs(request: HttpRequest, configs: readonly ConfigRow[]): ConfigList['copied'] {
  const { kind, name } = resourceOf(request)
  const { image } = request.node.metadata
  const topic = kind === 'topic' ? image.topicByName(name) : undefined
  const mirror = topic && image.mirrors.get(topic.id)
  if (!isReadOnly(mirror)) return null
  const link = image.links.get(mirror.link)!
  return { link: link.name, keys: configs.map(({ key }) => key).filter((key) => isCopiedConfig(key, link)) }
}

export async function configRows(request: HttpRequest, keys: readonly string[] | null): Promise<ConfigRow[]> {
  const resource = resourceOf(request)
  request.caller.require(...permissionOn(resource, 'describeConfigs'))
  const connection = await connectionFor(request.session.cluster, resource)
  const { results } = await connection.request(DescribeConfigsApi, {
    resources: [{ ...requestName(resource), configurationKeys: keys }],
    includeSynonyms: true,
    includeDocumentation: true
  })
  const { errorCode, errorMessage, configs } = results[0]!
  checked(errorCode, resourceText(resource), errorMessage)
  const sources = configSourcesOf(request.node)
  return configs.map((config) => configRow(resource, config, sources)).toSorted((a, b) => (a.key < b.key ? -1 : 1))
}
