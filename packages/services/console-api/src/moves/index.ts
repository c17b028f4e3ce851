import { progressOf } from '@gregor/admin/moves'
import { HttpError, type HttpRequest, permissions, type Route } from '@gregor/http'
import { addingReplicas, type MetadataImage, type PartitionImage, removingReplicas } from '@gregor/metadata'
import { bootstrapOf } from '../brokers/survey.ts'
import { topicConfigsOf } from '../partition-health.ts'
import { route } from '../route.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { PlacementResponse, ReassignmentsResponse } from './responses.ts'

export const movesRoutes: readonly Route[] = [
  route.get(
    'reassignments',
    'Lists the reassignments in progress, with the progress of each new replica.',
    'Describe on the cluster',
    list
  ),
  route.get(
    'reassignments/{topic}/{partition}',
    'Returns the replicas of a partition, along with the brokers that the partition could be moved to.',
    'Describe on the topic',
    placement
  )
]

/** Reads the reassignments from this broker's metadata, so that the list is available without a controller. */
function movesIn(image: MetadataImage) {
  return [...image.reassignments].flatMap(([topicId, moves]) =>
    Array.from(moves, ([index, move]) => ({
      ...image.partition(topicId, index)!,
      ...move,
      adding: addingReplicas(move),
      removing: removingReplicas(move)
    }))
  )
}

async function list({ node, caller, session }: HttpRequest): Promise<ReassignmentsResponse> {
  caller.require(permissions.cluster.describe)
  const moves = movesIn(node.metadata.image)
  const progress = await progressOf(session, moves, {
    isCapped: ({ topic }) => caller.may(permissions.topic.describeConfigs, topic)
  })
  const moving = moves.map(({ topic, partition, original, target, leader }, index) => {
    const { copies, secondsLeft } = progress[index]!
    return { topic, partition, original, target, hasLeader: leader >= 0, copies, secondsLeft }
  })
  return { moving, bootstrap: bootstrapOf(node), denied: { alter: caller.lacks(permissions.cluster.alter) } }
}

function placement(request: HttpRequest): PlacementResponse {
  const { topic, topicId, partition, replicas } = partitionOf(request)
  const { image } = request.node.metadata
  const brokers = Array.from(image.brokers.values(), ({ id, rack, fenced }) => ({
    id,
    rack: rack ?? null,
    isFenced: fenced
  }))
  return {
    replicas: image.reassignment(topicId, partition)?.target ?? replicas,
    minIsr: topicConfigsOf(request.node)(topic)['min.insync.replicas'],
    brokers: brokers.sort((a, b) => a.id - b.id)
  }
}

function partitionOf(request: HttpRequest): PartitionImage {
  const { name, partitions } = topicOf(request, permissions.topic.describe)
  const found = partitions.find(({ partition }) => String(partition) === request.param('partition'))
  if (found === undefined) throw new HttpError(404, `Topic ${name} has partitions 0 to ${partitions.length - 1}.`)
  return found
}
