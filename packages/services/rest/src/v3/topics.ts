import { alterTopic, createTopic, deleteTopic } from '@gregor/admin/topics'
import { type HttpResponse, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import { bodyOf, type Fields, queryOf } from '../input/fields.ts'
import { allTopics, type Topic, topicInPath } from '../topics.ts'
import { clusterRoute, constantCase, getRoute, listOf, type ResourcePath } from './resources.ts'

const path = '/topics/{topic}'
const BROKERS_DEFAULT = -1
const operations = [
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'describeConfigs',
  'alterConfigs'
] as const

export const v3TopicRoutes: readonly Route[] = [
  getRoute({ path: '/topics', doc: 'Lists the topics.', permission: 'Describe on each listed topic' }, list),
  clusterRoute(
    { method: 'POST', path: '/topics', doc: 'Creates a topic.', permission: 'Create on the topic or the cluster' },
    create
  ),
  getRoute({ path, doc: 'Shows a topic.', permission: 'Describe on the topic' }, async (request, cluster) =>
    topicJson(request, cluster, shapeOf(await topicInPath(request)))
  ),
  clusterRoute({ method: 'PATCH', path, doc: 'Adds partitions to a topic.', permission: 'Alter on the topic' }, grow),
  clusterRoute({ method: 'DELETE', path, doc: 'Deletes a topic.', permission: 'Delete on the topic' }, remove)
]

interface Shape {
  readonly name: string
  readonly isInternal?: boolean
  readonly numPartitions: number
  readonly replicationFactor: number
}

const shapeOf = ({ name, isInternal, partitions }: Topic): Shape => ({
  name,
  isInternal,
  numPartitions: partitions.length,
  replicationFactor: partitions[0]?.replicaNodes.length ?? 0
})

function topicJson(request: HttpRequest, cluster: ResourcePath, topic: Shape): object {
  const place = cluster.at('topic', topic.name)
  const requested = queryOf(request).flag('include_authorized_operations') === true ? operations : []
  return place.resource('KafkaTopic', {
    topic_name: topic.name,
    is_internal: topic.isInternal ?? false,
    replication_factor: topic.replicationFactor,
    partitions_count: topic.numPartitions,
    partitions: place.at('partitions').related,
    configs: place.at('configs').related,
    authorized_operations: requested
      .filter((operation) => request.caller.may(permissions.topic[operation], topic.name))
      .map(constantCase)
  })
}

async function list(request: HttpRequest, cluster: ResourcePath): Promise<object> {
  const topics = (await allTopics(request.session)).filter(({ isInternal }) => !isInternal)
  const data = topics.map((topic) => topicJson(request, cluster, shapeOf(topic)))
  return listOf('KafkaTopic', request, data)
}

async function create(request: HttpRequest, cluster: ResourcePath): Promise<HttpResponse> {
  const body = await bodyOf(request)
  body.only([
    'topic_name',
    'partitions_count',
    'replication_factor',
    'replicas_assignments',
    'configs',
    'validate_only'
  ])
  const dryRun = body.flag('validate_only') ?? false
  const { topic } = await createTopic.run(request.session, { ...newTopicOf(body), dryRun })
  const headers = { location: cluster.at('topic', topic.name).url }
  const shape = { ...topic, numPartitions: topic.partitions }
  return json(topicJson(request, cluster, shape), dryRun ? {} : { status: 201, headers })
}

const newTopicOf = (body: Fields) => ({
  topic: body.name('topic_name') ?? body.missing('topic_name'),
  partitions: body.integer('partitions_count', { min: BROKERS_DEFAULT }),
  replicationFactor: body.integer('replication_factor', { min: BROKERS_DEFAULT, max: 2 ** 15 - 1 }),
  assignments: body.objects('replicas_assignments')?.map((assignment) => ({
    partition: assignment.integer('partition_id') ?? assignment.missing('partition_id'),
    brokers: assignment.list('broker_ids', (item, at) => item.integer(at)) ?? assignment.missing('broker_ids')
  })),
  config: Object.fromEntries(
    (body.objects('configs') ?? []).map((config) => [
      config.name('name') ?? config.missing('name'),
      config.name('value') ?? null
    ])
  )
})

async function grow(request: HttpRequest, cluster: ResourcePath): Promise<HttpResponse> {
  const body = await bodyOf(request)
  const partitions = body.integer('partitions_count', { min: 1 }) ?? body.missing('partitions_count')
  const topic = await topicInPath(request)
  await alterTopic.run(request.session, { topic: topic.name, partitions })
  return json(topicJson(request, cluster, { ...shapeOf(topic), numPartitions: partitions }))
}

async function remove(request: HttpRequest): Promise<void> {
  const { name } = await topicInPath(request)
  await deleteTopic.run(request.session, { topic: name })
}
