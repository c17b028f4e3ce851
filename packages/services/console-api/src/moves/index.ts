import { balanceHeadline, balanceReport } from '@gregor/admin'
import { progressOf } from '@gregor/admin/moves'
import { checked, partitionText } from '@gregor/client'
import { type Answer, HttpError, type HttpRequest, json, noContent, rights, type Route } from '@gregor/http'
import { addingReplicas, type MetadataImage, type PartitionImage, removingReplicas } from '@gregor/metadata'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { asBroker } from '../as-broker.ts'
import { bootstrapOf } from '../brokers/survey.ts'
import { Fields } from '../fields.ts'
import { minIsrOf } from '../partition-health.ts'
import type { BalanceAnswer, PlacementAnswer, ReassignmentsAnswer } from './answers.ts'

const path = '/console/api/reassignments'
const partitionPath = `${path}/{topic}/{partition}`

export const movesRoutes: readonly Route[] = [
  {
    method: 'GET',
    path,
    doc: 'Lists the partitions that move to other brokers, with their progress.',
    right: 'Describe on the cluster',
    handle: async (request) => json(await list(request))
  },
  {
    method: 'GET',
    path: '/console/api/balance',
    doc: 'Tells what the balancer would move next, or why it waits.',
    right: 'Describe on the cluster',
    handle: async (request) => json(await balance(request))
  },
  {
    method: 'GET',
    path: partitionPath,
    doc: 'Gives the replicas of a partition and the brokers that it could move to.',
    right: 'Describe on the topic',
    handle: (request) => json(placement(request))
  },
  {
    method: 'PUT',
    path: partitionPath,
    doc: 'Moves a partition to other brokers.',
    right: 'Alter on the cluster, Describe on the topic',
    async handle(request) {
      const replicas = (await Fields.of(request)).objects('replicas').map((replica) => replica.integer('broker'))
      return reassign(request, replicas)
    }
  },
  {
    method: 'DELETE',
    path: partitionPath,
    doc: 'Cancels the move of a partition.',
    right: 'Alter on the cluster, Describe on the topic',
    handle: (request) => reassign(request, null)
  }
]

/** From this broker's metadata, so the list needs no controller. */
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

async function list({ node, caller, session }: HttpRequest): Promise<ReassignmentsAnswer> {
  caller.require(rights.cluster.describe)
  const moves = movesIn(node.metadata.image)
  const progress = await progressOf(session, moves)
  const moving = moves.map(({ topic, partition, original, target, leader }, index) => {
    const { copies, secondsLeft } = progress[index]!
    return { topic, partition, original, target, hasLeader: leader >= 0, copies, secondsLeft }
  })
  return { moving, bootstrap: bootstrapOf(node), denied: { alter: caller.lacks(rights.cluster.alter) } }
}

async function balance({ node, caller }: HttpRequest): Promise<BalanceAnswer> {
  caller.require(rights.cluster.describe)
  // Finding the controller's admin port takes a right that the report itself does not.
  const report = await asBroker(node, balanceReport)
  const moving = movesIn(node.metadata.image).length
  return {
    headline: balanceHeadline(report, moving),
    isBalanced: moving + report.moves.length + report.stuck.length === 0,
    planned: report.moves.map(({ text }) => text),
    stuck: report.stuck.map(({ text }) => text),
    notes: report.notes
  }
}

function placement(request: HttpRequest): PlacementAnswer {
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

/** Null cancels the move. */
async function reassign(request: HttpRequest, replicas: readonly number[] | null): Promise<Answer> {
  const before = partitionOf(request)
  const resource = `partition ${partitionText(before)}`
  const connection = await request.session.cluster.any()
  const answer = await connection.request(AlterPartitionReassignmentsApi, {
    topics: [{ name: before.topic, partitions: [{ partitionIndex: before.partition, replicas }] }]
  })
  for (const { errorCode, errorMessage } of [answer, ...answer.responses.flatMap(({ partitions }) => partitions)]) {
    checked(errorCode, resource, errorMessage)
  }
  request.caller.changed({
    operation: 'AlterPartitionReassignments',
    resource,
    details: `replicas were ${before.replicas.join()}`
  })
  return noContent
}

function partitionOf({ node, caller, param }: HttpRequest): PartitionImage {
  const name = param('topic')
  caller.require(rights.topic.describe, name)
  const partitions = node.metadata.image.topicByName(name)?.partitions
  if (partitions === undefined) throw new HttpError(404, `There is no topic ${name}.`)
  const found = partitions.find(({ partition }) => String(partition) === param('partition'))
  if (found === undefined) throw new HttpError(404, `Topic ${name} has the partitions 0 to ${partitions.length - 1}.`)
  return found
}
