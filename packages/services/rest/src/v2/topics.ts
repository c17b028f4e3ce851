import { configsOfOne } from '@gregor/admin/configs'
import { logPlace, partitionText } from '@gregor/client'
import { content, type HttpRequest, type HttpResponse, type Method, permissions, type Route } from '@gregor/http'
import type { MetadataResponsePartition } from '@gregor/protocol/messages/metadata'
import { concurrencyLimit } from '../concurrency-limit.ts'
import { errors } from '../errors.ts'
import { queryOf } from '../input/fields.ts'
import { positionsAt } from '../reading/offsets.ts'
import { HttpConsumer } from '../reading/http-consumer.ts'
import { allTopics, numberInPath, partitionInPath, topicInPath } from '../topics.ts'
import { jsonHandler, responseType, formatOf, formats, plainTypes, typeOf } from './media-types.ts'
import { pollPartition, TIMEOUT_MS_DEFAULT } from './poll.ts'
import { produce } from './produce.ts'

const countRead = concurrencyLimit(200, 'reads without an instance')

const describe = 'Describe on the topic'
const write = 'Write on the topic'
const partitionPath = '/topics/{topic}/partitions/{partition}'

type Responder = Parameters<typeof jsonHandler>[0]

const route = (method: Method, path: string, doc: string, permission: string, respond: Responder): Route => ({
  method,
  path,
  doc,
  permission,
  handle: jsonHandler(respond)
})

export const v2TopicRoutes: readonly Route[] = [
  route('GET', '/brokers', 'Lists the ids of the live brokers.', 'none', listBrokers),
  route('GET', '/topics', 'Lists the names of the topics.', 'Describe on each listed topic', listTopics),
  route(
    'GET',
    '/topics/{topic}',
    'Shows the configs and partitions of a topic.',
    `${describe}, and DescribeConfigs for its configs`,
    describeTopic
  ),
  route('POST', '/topics/{topic}', 'Writes records.', write, produce),
  route('GET', '/topics/{topic}/partitions', 'Lists the partitions of a topic.', describe, async (request) =>
    (await topicInPath(request)).partitions.map(partitionJson)
  ),
  route('GET', partitionPath, 'Shows the leader and replicas of a partition.', describe, async (request) =>
    partitionJson(await partitionInPath(request))
  ),
  route('POST', partitionPath, 'Writes records to one partition.', write, (request) =>
    produce(request, numberInPath(request, 'partition'))
  ),
  route('GET', `${partitionPath}/offsets`, 'Shows the start and end offsets of a partition.', describe, offsetsOf),
  {
    method: 'GET',
    path: `${partitionPath}/records`,
    doc: 'Reads records starting at `offset`, without a consumer instance.',
    permission: 'Read on the topic',
    handle: readPartition
  }
]

async function listBrokers({ session }: HttpRequest): Promise<object> {
  return { brokers: [...(await session.cluster.refresh()).keys()] }
}

async function listTopics({ session }: HttpRequest): Promise<string[]> {
  return (await allTopics(session)).filter(({ isInternal }) => !isInternal).map(({ name }) => name)
}

async function describeTopic(request: HttpRequest): Promise<object> {
  const { name, partitions } = await topicInPath(request)
  const mayRead = request.caller.may(permissions.topic.describeConfigs, name)
  const configs = mayRead ? await configsOfOne(request.session.cluster, { kind: 'topic', name }) : []
  return {
    name,
    configs: Object.fromEntries(configs.map((config) => [config.name, config.value])),
    partitions: partitions.map(partitionJson)
  }
}

function partitionJson({ partitionIndex, leaderId, replicaNodes, isrNodes }: MetadataResponsePartition): object {
  const replicas = replicaNodes.map((broker) => ({
    broker,
    leader: broker === leaderId,
    in_sync: isrNodes.includes(broker)
  }))
  return { partition: partitionIndex, leader: leaderId, replicas }
}

const placeInPath = async (request: HttpRequest) => ({
  topic: request.param('topic'),
  partition: (await partitionInPath(request)).partitionIndex
})

async function offsetsOf(request: HttpRequest): Promise<object> {
  const places = [await placeInPath(request)]
  const [beginning] = await positionsAt(request.session, places, logPlace.earliest)
  const [end] = await positionsAt(request.session, places, logPlace.latest)
  return { beginning_offset: beginning!.offset, end_offset: end!.offset }
}

async function readPartition(request: HttpRequest): Promise<HttpResponse> {
  const type = responseType(request, [...formats.map(typeOf), ...plainTypes])
  request.caller.require(permissions.topic.read, request.param('topic'))
  const position = { ...(await placeInPath(request)), offset: queryOf(request).long('offset') ?? 0 }
  countRead(request)
  const consumer = new HttpConsumer(request, {
    readCommitted: false,
    outOfRange({ offset }, { start, end }) {
      if (offset < start) return start
      throw errors.rejectedByKafka(
        `${partitionText(position)} ends at offset ${end}, so offset ${offset} is out of range.`
      )
    }
  })
  try {
    consumer.assign([position])
    const records = await pollPartition(request, consumer, {
      format: formatOf(type),
      timeoutMs: TIMEOUT_MS_DEFAULT,
      bytesMin: 0,
      signal: request.signal,
      endOf: async () => (await positionsAt(request.session, [position], logPlace.latest))[0]!.offset
    })
    return content(type, records)
  } finally {
    await consumer.close()
  }
}
