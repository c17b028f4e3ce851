import type { HttpRequest, Route } from '@gregor/http'
import type { MetadataResponsePartition } from '@gregor/protocol/messages/metadata'
import { RestCode } from '../errors.ts'
import { partitionInPath, topicInPath } from '../topics.ts'
import { collectionRoutes, type ResourcePath } from './resources.ts'

const permission = 'Describe on the topic'

export const v3PartitionRoutes: readonly Route[] = [
  ...collectionRoutes({
    kind: 'KafkaPartition',
    path: '/topics/{topic}/partitions',
    what: 'the partitions of a topic',
    permission,
    all: partitions,
    item: { path: '/{partition}', keys: { partition: 'partition_id' }, missing: RestCode.noPartition }
  }),
  ...collectionRoutes({
    kind: 'KafkaReplica',
    path: '/topics/{topic}/partitions/{partition}/replicas',
    what: 'the replicas of a partition',
    permission,
    all: async (request: HttpRequest, cluster: ResourcePath) =>
      replicasOf(cluster, request.param('topic'), await partitionInPath(request)),
    item: { path: '/{broker}', keys: { broker: 'broker_id' } }
  })
]

async function partitions(request: HttpRequest, cluster: ResourcePath) {
  const topic = await topicInPath(request)
  return topic.partitions.map(({ partitionIndex, leaderId }) => {
    const place = cluster.at('topic', topic.name).at('partition', partitionIndex)
    return place.resource('KafkaPartition', {
      topic_name: topic.name,
      partition_id: partitionIndex,
      leader: leaderId < 0 ? undefined : place.at('replica', leaderId).related,
      replicas: place.at('replicas').related
    })
  })
}

export function replicasOf(cluster: ResourcePath, topic: string, partition: MetadataResponsePartition) {
  const place = cluster.at('topic', topic).at('partition', partition.partitionIndex)
  return partition.replicaNodes.map((broker) =>
    place.at('replica', broker).resource('KafkaReplica', {
      topic_name: topic,
      partition_id: partition.partitionIndex,
      broker_id: broker,
      is_leader: broker === partition.leaderId,
      is_in_sync: partition.isrNodes.includes(broker),
      broker: cluster.at('broker', broker).related
    })
  )
}
