import {
  alterConfigs,
  type ConfigChange,
  connectionFor,
  requestName,
  type Resource,
  resourceText
} from '@gregor/admin/configs'
import { checked } from '@gregor/client'
import type { HttpRequest, Method, Route } from '@gregor/http'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { bodyOf, type Fields } from '../input/fields.ts'
import { topicInPath } from '../topics.ts'
import { brokerInPath } from './clusters.ts'
import { clusterRoute, collectionRoutes, type Handler, type ResourcePath } from './resources.ts'

/** Indexed by Kafka's config source codes (KIP-226). */
const sources = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG'
]

interface Owner {
  readonly kind: string
  readonly path: string
  /** `what` and `permissionOn` are used on the reference page. */
  readonly what: string
  readonly permissionOn: string
  readonly find: Handler<{
    readonly resource: Resource
    readonly fields: object
    readonly placeOf: (config: string) => ResourcePath
  }>
}

const owners: readonly Owner[] = [
  {
    kind: 'KafkaTopicConfig',
    path: '/topics/{topic}/configs',
    what: 'a topic',
    permissionOn: 'the topic',
    async find(request, cluster) {
      const { name } = await topicInPath(request)
      return {
        resource: { kind: 'topic', name },
        fields: { topic_name: name },
        placeOf: (config) => cluster.at('topic', name).at('config', config)
      }
    }
  },
  {
    kind: 'KafkaBrokerConfig',
    path: '/brokers/{broker}/configs',
    what: 'a broker',
    permissionOn: 'the cluster',
    async find(request, cluster) {
      const id = await brokerInPath(request)
      return {
        resource: { kind: 'broker', name: String(id) },
        fields: { broker_id: id },
        placeOf: (config) => cluster.at('broker', id).at('config', config)
      }
    }
  },
  {
    kind: 'KafkaClusterConfig',
    path: '/broker-configs',
    what: 'all brokers',
    permissionOn: 'the cluster',
    find: (_, cluster) =>
      Promise.resolve({
        resource: { kind: 'broker', name: 'default' },
        fields: { config_type: 'BROKER' },
        placeOf: (config) => cluster.at('broker-config', config)
      })
  }
]

type ChangeParser = (body: Fields, request: HttpRequest) => ConfigChange

const valueIn = (fields: Fields): string => fields.name('value') ?? fields.missing('value')
const setOne: ChangeParser = (body, { param }) => ({ set: { [param('config')]: valueIn(body) }, unset: [] })
const unsetOne: ChangeParser = (_, { param }) => ({ set: {}, unset: [param('config')] })

export const v3ConfigRoutes: readonly Route[] = owners.flatMap(routesOf)

function routesOf(owner: Owner): Route[] {
  const { kind, path, what, permissionOn } = owner
  const permission = `AlterConfigs on ${permissionOn}`
  const altering = (method: Method, suffix: string, doc: string, changeOf: ChangeParser): Route =>
    clusterRoute({ method, path: path + suffix, doc, permission }, async (request, cluster) => {
      const { resource } = await owner.find(request, cluster)
      const { validateOnly: dryRun, ...change } = changeOf(await bodyOf(request), request)
      await alterConfigs.run(request.session, { ...resource, ...change, dryRun })
    })
  return [
    ...collectionRoutes({
      kind,
      path,
      what: `the configs of ${what}`,
      permission: `DescribeConfigs on ${permissionOn}`,
      all: (request: HttpRequest, cluster: ResourcePath) => configsOf(owner, request, cluster),
      item: { path: '/{config}', keys: { config: 'name' } }
    }),
    altering('PUT', '/{config}', `Sets a config of ${what}.`, setOne),
    altering('DELETE', '/{config}', `Resets a config of ${what}.`, unsetOne),
    altering('POST', ':alter', `Atomically sets and resets configs of ${what}.`, changesIn)
  ]
}

function changesIn(body: Fields): ConfigChange {
  const changes = (body.objects('data') ?? body.missing('data')).map((item) => ({
    name: item.name('name') ?? item.missing('name'),
    value: item.choice('operation', ['SET', 'DELETE']) === 'DELETE' ? undefined : valueIn(item)
  }))
  return {
    set: Object.fromEntries(changes.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]))),
    unset: changes.filter(({ value }) => value === undefined).map(({ name }) => name),
    validateOnly: body.flag('validate_only') ?? false
  }
}

async function configsOf(owner: Owner, request: HttpRequest, cluster: ResourcePath) {
  const { resource, fields, placeOf } = await owner.find(request, cluster)
  const connection = await connectionFor(request.session.cluster, resource)
  const { results } = await connection.request(DescribeConfigsApi, {
    resources: [{ ...requestName(resource), configurationKeys: null }],
    includeSynonyms: true,
    includeDocumentation: false
  })
  const { errorCode, errorMessage, configs } = results[0]!
  checked(errorCode, `The configs of ${resourceText(resource)}`, errorMessage)
  return configs
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, value, configSource, readOnly, isSensitive, synonyms }) =>
      placeOf(name).resource(owner.kind, {
        ...fields,
        name,
        value,
        is_default: sources[configSource] === 'DEFAULT_CONFIG',
        is_read_only: readOnly,
        is_sensitive: isSensitive,
        source: sources[configSource],
        synonyms: synonyms.map((synonym) => ({
          name: synonym.name,
          value: synonym.value,
          source: sources[synonym.source]
        }))
      })
    )
}
