import { configsOf } from '@gregor/admin/configs'
import { logPlace, partitionText } from '@gregor/client'
import { type HttpResponse, content, type HttpRequest, permissions, type Route } from '@gregor/http'
import type { MetadataResponsePartition } from '@gregor/protocol/messages/metadata'
import { concurrencyLimit } from '../concurrency-limit.ts'
import { refusal, RestCode } from '../errors.ts'
import { queryOf } from '../input/fields.ts'
import { positionsAt } from '../reading/offsets.ts'
import { HttpConsumer } from '../reading/http-consumer.ts'
import { allTopics, numberInPath, partitionInPath, topicInPath } from '../topics.ts'
import { answering, responseType, formatOf, formats, plainTypes, typeOf } from './media-types.ts'
import { pollPartition, TIMEOUT_MS_DEFAULT } from './poll.ts'
import { produce } from './produce.ts'

const countRead = concurrencyLimit(200, 'reads without an instance')

const describe = 'Describe on the topic'
const write = 'Write on the topic'
const partitionPath = '/topics/{topic}/partitions/{partition}'

export const v2TopicRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/brokers',
    doc: 'Lists the ids of the live brokers.',
    permission: 'none',
    handle: answering(async ({ session }) => ({ brokers: [...(await session.cluster.refresh()).keys()] }))
  },
  {
    method: 'GET',
    path: '/topics',
    doc: 'Lists the names of the topics.',
    permission: 'Describe on each listed topic',
    handle: answering(async ({ session }) =>
      (await allTopics(session)).filter(({ isInternal }) => !isInternal).map(({ name }) => name)
    )
  },
  {
    method: 'GET',
    path: '/topics/{topic}',
    doc: 'Shows the configs and partitions of a topic.',
    permission: `${describe}, and DescribeConfigs for its configs`,
    handle: answering(describeTopic)
  },
  { method: 'POST', path: '/topics/{topic}', doc: 'Writes records.', permission: write, handle: answering(produce) },
  {
    method: 'GET',
    path: '/topics/{topic}/partitions',
    doc: 'Lists the partitions of a topic.',
    permission: describe,
    handle: answering(async (request) => (await topicInPath(request)).partitions.map(partitionJson))
  },
  {
    method: 'GET',
    path: partitionPath,
    doc: 'Shows the leader and replicas of a partition.',
    permission: describe,
    handle: answering(async (request) => partitionJson(await partitionInPath(request)))
  },
  {
    method: 'POST',
    path: partitionPath,
    doc: 'Writes records to one partition.',
    permission: write,
    handle: answering((request) => produce(request, numberInPath(request, 'partition')))
  },
  {
    method: 'GET',
    path: `${partitionPath}/offsets`,
    doc: 'Shows the start and end offsets of a partition.',
    permission: describe,
    handle: answering(describeOffsets)
  },
  {
    method: 'GET',
    path: `${partitionPath}/records`,
    doc: 'Reads records starting at `offset`, without a consumer instance.',
    permission: 'Read on the topic',
    handle: readPartition
  }
]

async function describeTopic(request: HttpRequest): Promise<object> {
  const { name, partitions } = await topicInPath(request)
  const resources = request.caller.may(permissions.topic.describeConfigs, name)
    ? [{ kind: 'topic', name } as const]
    : []
  const [configs = []] = (await configsOf(request.session.cluster, resources)).values()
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

async function describeOffsets(request: HttpRequest): Promise<object> {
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
      throw refusal(RestCode.refusedByKafka, `${partitionText(position)} ends at offset ${end}, before ${offset}.`)
    }
  })
  try {
    consumer.assign([position])
    return content(
      type,
      await pollPartition(request, consumer, {
        format: formatOf(type),
        timeoutMs: TIMEOUT_MS_DEFAULT,
        bytesMin: 0,
        signal: request.signal,
        endOf: async () => (await positionsAt(request.session, [position], logPlace.latest))[0]!.offset
      })
    )
  } finally {
    await consumer.close()
  }
}
