import { checked, type Cluster, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { AddRaftVoterApi } from '@gregor/protocol/messages/add-raft-voter'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { noDirectory, quorumSchema, quorumState, type QuorumState, requestQuorum } from './quorum-state.ts'

/** This allows time for a new voter to catch up and for the voter change to be committed. */
const CHANGE_TIMEOUT_MS = 30_000

export const describeQuorum = operation({
  name: 'quorum',
  summary: 'Describes the leader, voters and observers of the metadata quorum.',
  route: 'GET /quorum',
  permission: { cluster: 'Describe' },
  input: s.object({}),
  result: s.object({ quorum: quorumSchema }),
  run: async ({ cluster }) => ({ quorum: await quorumState(cluster) })
})

const nodeInput = s.object({ id: s.id('The node.id of the node.') })

export const addVoter = operation({
  name: 'quorum add-voter',
  summary: 'Promotes an observer of the metadata quorum to a voter.',
  route: 'PUT /quorum/voters/{id}',
  permission: { cluster: 'Alter' },
  input: nodeInput,
  result: s.object({ added: s.integer() }),
  async run({ cluster, audit }, { id }) {
    const { quorum, listenersOf } = await requestQuorum(cluster)
    const member = [...quorum.currentVoters, ...quorum.observers].find(({ replicaId }) => replicaId === id)
    const [listener] = listenersOf(id)
    if (member === undefined || listener === undefined) throw unknownNode(id)
    const voter = { clusterId: null, voterId: id, voterDirectoryId: member.replicaDirectoryId }
    const { errorCode, errorMessage } = await cluster.request(
      AddRaftVoterApi,
      { ...voter, timeoutMs: CHANGE_TIMEOUT_MS, listeners: [{ ...listener, name: 'CONTROLLER' }] },
      { extraMs: CHANGE_TIMEOUT_MS }
    )
    checked(errorCode, `node ${id} was not added as a voter`, errorMessage)
    audit?.({ operation: 'AddRaftVoter', resource: `node ${id}`, details: 'was an observer' })
    return { added: id }
  }
})

export const removeVoter = operation({
  name: 'quorum remove-voter',
  summary: 'Demotes a voter of the metadata quorum to an observer.',
  route: 'DELETE /quorum/voters/{id}',
  permission: { cluster: 'Alter' },
  input: nodeInput,
  result: s.object({ removed: s.integer() }),
  async run({ cluster, audit }, { id }) {
    const member = (await quorumState(cluster)).members.find((candidate) => candidate.id === id)
    if (member === undefined) throw unknownNode(id)
    const { errorCode, errorMessage } = await requestVoterRemoval(cluster, member)
    checked(errorCode, `node ${id} was not removed`, errorMessage)
    audit?.({ operation: 'RemoveRaftVoter', resource: `node ${id}`, details: 'was a voter' })
    return { removed: id }
  }
})

export async function requestVoterRemoval(cluster: Cluster, { id, directoryId }: QuorumState['members'][number]) {
  const voter = { clusterId: null, voterId: id, voterDirectoryId: directoryId ?? noDirectory }
  return cluster.request(RemoveRaftVoterApi, voter, { extraMs: CHANGE_TIMEOUT_MS })
}

const unknownNode = (id: number): KafkaError =>
  new KafkaError(`node ${id} is not in the quorum; start it with controller.quorum.bootstrap.servers first`, {
    code: ErrorCode.RESOURCE_NOT_FOUND
  })
