import { progressOf } from '@gregor/admin/moves'
import { HttpError, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import { addingReplicas, type MetadataImage, type PartitionImage, removingReplicas } from '@gregor/metadata'
import { bootstrapOf } from '../brokers/survey.ts'
import { minIsrOf } from '../partition-health.ts'
import type { PlacementResponse, ReassignmentsResponse } from './responses.ts'

const path = '/console/api/reassignments'

export const movesRoutes: readonly Route[] = [
  {
    method: 'GET',
    path,
    doc: 'Lists the reassignments in progress, with the progress of each new replica.',
    permission: 'Describe on the cluster',
    handle: async (request) => json(await list(request))
  },
  {
    method: 'GET',
    path: `${path}/{topic}/{partition}`,
    doc: 'Returns the replicas of a partition and the brokers that it could be moved to.',
    permission: 'Describe on the topic',
    handle: (request) => json(placement(request))
  }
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
  const progress = await progressOf(session, moves)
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
    minIsr: minIsrOf(request.node)(topic),
    brokers: brokers.sort((a, b) => a.id - b.id)
  }
}

function partitionOf({ node, caller, param }: HttpRequest): PartitionImage {
  const name = param('topic')
  caller.require(permissions.topic.describe, name)
  const partitions = node.metadata.image.topicByName(name)?.partitions
  if (partitions === undefined) throw new HttpError(404, `There is no topic ${name}.`)
  const found = partitions.find(({ partition }) => String(partition) === param('partition'))
  if (found === undefined) throw new HttpError(404, `Topic ${name} has partitions 0 to ${partitions.length - 1}.`)
  return found
}
