import { type HttpRequest, json, type Route } from '@gregor/http'
import { errors } from '../errors.ts'
import { allTopics, numberInPath } from '../topics.ts'
import { replicasOf } from './partitions.ts'
import { clusterIdOf, collectionRoutes, getRoute, listOf, ResourcePath } from './resources.ts'

export const v3ClusterRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/v3/clusters',
    doc: 'Returns a list that contains only this cluster. All other v3 paths need the cluster id.',
    permission: 'none',
    async handle(request) {
      const cluster = ResourcePath.ofCluster(request, await clusterIdOf(request))
      return json(listOf('KafkaCluster', request, [await describeCluster(request, cluster)]))
    }
  },
  getRoute({ path: '', doc: 'Shows the cluster.', permission: 'none' }, describeCluster),
  ...collectionRoutes({
    kind: 'KafkaBroker',
    path: '/brokers',
    what: 'the live brokers',
    permission: 'none',
    all: brokers,
    item: { path: '/{broker}', keys: { broker: 'broker_id' } }
  }),
  getRoute(
    {
      path: '/brokers/{broker}/partition-replicas',
      doc: 'Lists the replicas on a broker.',
      permission: 'Describe on each listed topic'
    },
    replicasOnBroker
  )
]

export async function brokerInPath(request: HttpRequest): Promise<number> {
  const id = numberInPath(request, 'broker')
  if ((await request.session.cluster.brokers()).has(id)) return id
  throw errors.notFound(`Broker ${id} is down, or does not exist.`)
}

async function describeCluster({ session }: HttpRequest, cluster: ResourcePath): Promise<object> {
  const { controllerId } = await session.cluster.metadata([])
  return cluster.resource('KafkaCluster', {
    controller: controllerId < 0 ? undefined : cluster.at('broker', controllerId).related,
    brokers: cluster.at('brokers').related,
    broker_configs: cluster.at('broker-configs').related,
    consumer_groups: cluster.at('consumer-groups').related,
    topics: cluster.at('topics').related
  })
}

async function brokers({ session }: HttpRequest, cluster: ResourcePath) {
  return Array.from((await session.cluster.brokers()).values(), ({ id, host, port, rack }) => {
    const place = cluster.at('broker', id)
    return place.resource('KafkaBroker', {
      broker_id: id,
      host,
      port,
      rack,
      configs: place.at('configs').related,
      partition_replicas: place.at('partition-replicas').related
    })
  })
}

async function replicasOnBroker(request: HttpRequest, cluster: ResourcePath): Promise<object> {
  const id = await brokerInPath(request)
  const replicas = (await allTopics(request.session)).flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicaNodes }) => replicaNodes.includes(id))
      .flatMap((partition) => replicasOf(cluster, name, { ...partition, replicaNodes: [id] }))
  )
  return listOf('KafkaReplica', request, replicas)
}
