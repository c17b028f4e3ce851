import { checked } from '@gregor/client'
import { type Answer, HttpError, type HttpRequest, json, noContent, rights, type Route } from '@gregor/http'
import type { QuorumMember } from '@gregor/metadata'
import { AddRaftVoterApi } from '@gregor/protocol/messages/add-raft-voter'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { bootstrapOf } from '../brokers/survey.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { QuorumAnswer } from './answers.ts'
import { readQuorum } from './read.ts'
import { marginOf } from './view.ts'

/** A new voter has to catch up, and the change has to be committed. */
const CHANGE_MS = 20_000

export const quorumRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path: '/console/api/quorum',
    doc: 'Describes the leader, the voters and the observers of the metadata quorum.',
    right: 'Describe on the cluster',
    handle: async (request) => json(await describe(request, local))
  },
  {
    method: 'PUT',
    path: '/console/api/quorum/voters/{id}',
    doc: 'Makes an observer a voter.',
    right: 'Alter on the cluster',
    handle: addVoter
  },
  {
    method: 'DELETE',
    path: '/console/api/quorum/voters/{id}',
    doc: 'Takes the vote from a node.',
    right: 'Alter on the cluster',
    handle: removeVoter
  }
]

async function describe({ node, caller }: HttpRequest, local: LocalNode): Promise<QuorumAnswer> {
  caller.require(rights.cluster.describe)
  const view = await readQuorum(node, local)
  const members = view.members.map((member, index) => ({
    ...member,
    afterChange: marginOf(view.members.with(index, { ...member, isVoter: !member.isVoter })).summary
  }))
  return { ...view, members, bootstrap: bootstrapOf(node), denied: { alter: caller.lacks(rights.cluster.alter) } }
}

async function addVoter(request: HttpRequest): Promise<Answer> {
  const { nodeId, directoryId, host, port } = memberOf(request)
  const connection = await request.session.cluster.any()
  const { errorCode, errorMessage } = await connection.request(
    AddRaftVoterApi,
    {
      clusterId: null,
      timeoutMs: CHANGE_MS,
      voterId: nodeId,
      voterDirectoryId: directoryId,
      listeners: [{ name: 'CONTROLLER', host, port }]
    },
    { extraMs: CHANGE_MS }
  )
  checked(errorCode, `node ${nodeId} is no voter yet`, errorMessage)
  request.caller.changed({ operation: 'AddRaftVoter', resource: `node ${nodeId}`, details: 'was an observer' })
  return noContent
}

async function removeVoter(request: HttpRequest): Promise<Answer> {
  const { nodeId, directoryId } = memberOf(request)
  const connection = await request.session.cluster.any()
  const { errorCode, errorMessage } = await connection.request(
    RemoveRaftVoterApi,
    { clusterId: null, voterId: nodeId, voterDirectoryId: directoryId },
    { extraMs: CHANGE_MS }
  )
  checked(errorCode, `node ${nodeId} was not removed`, errorMessage)
  request.caller.changed({ operation: 'RemoveRaftVoter', resource: `node ${nodeId}`, details: 'was a voter' })
  return noContent
}

function memberOf({ node, caller, param }: HttpRequest): QuorumMember {
  caller.require(rights.cluster.alter)
  const member = [...node.metadata.image.quorumMembers.values()].find(({ nodeId }) => String(nodeId) === param('id'))
  if (member !== undefined) return member
  throw new HttpError(
    404,
    `Node ${param('id')} is not in the quorum. Start it with \`controller.quorum.bootstrap.servers\` first.`
  )
}
