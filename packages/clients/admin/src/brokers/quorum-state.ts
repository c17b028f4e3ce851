import { checked, type Cluster, KafkaError } from '@gregor/client'
import { DescribeQuorumApi, type ReplicaState } from '@gregor/protocol/messages/describe-quorum'
import * as s from '../schema.ts'

const quorumMember = s.object({
  id: s.integer(),
  directoryId: s.nullable(s.string()),
  host: s.nullable(
    s.string('The host that other nodes use to reach this node. Null if the leader does not report it.')
  ),
  adminPort: s.nullable(s.integer('Reported only for an active controller that is not also a broker.')),
  role: s.oneOf(['leader', 'follower', 'observer']),
  logEndOffset: s.integer(),
  lag: s.integer('The number of records by which the node lags behind the leader.'),
  lastFetchMs: s.nullable(s.integer("A timestamp from the leader's clock. Null if the leader does not report it.")),
  lastCaughtUpMs: s.nullable(s.integer())
})

export const quorumSchema = s.object({
  leader: s.integer(),
  epoch: s.integer(),
  highWatermark: s.integer(),
  members: s.array(quorumMember)
})

export type QuorumState = s.Infer<typeof quorumSchema>

/** The number of further failures that a quorum tolerates. It is negative if the majority is lost. */
export const spareVoters = (voters: number, up: number): number => up - Math.floor(voters / 2) - 1

/** The directory id that stands for "unknown". */
export const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA'

export async function requestQuorum(cluster: Cluster) {
  const response = await cluster.request(DescribeQuorumApi, {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  })
  checked(response.errorCode, 'the metadata quorum', response.errorMessage)
  const quorum = response.topics[0]?.partitions[0]
  if (quorum === undefined)
    throw new KafkaError('the broker returned no information about the metadata quorum; see its log')
  checked(quorum.errorCode, 'the metadata quorum', quorum.errorMessage)
  const listenersOf = (id: number) => response.nodes.find(({ nodeId }) => nodeId === id)?.listeners ?? []
  return { quorum, listenersOf }
}

export async function quorumState(cluster: Cluster): Promise<QuorumState> {
  const { quorum, listenersOf } = await requestQuorum(cluster)
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = quorum
  const end = currentVoters.find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? highWatermark
  const member = (state: ReplicaState, role: QuorumState['members'][number]['role']) => ({
    id: state.replicaId,
    directoryId: state.replicaDirectoryId === noDirectory ? null : state.replicaDirectoryId,
    host: listenersOf(state.replicaId)[0]?.host ?? null,
    adminPort: listenersOf(state.replicaId).find(({ name }) => name === 'ADMIN')?.port ?? null,
    role,
    logEndOffset: state.logEndOffset,
    lag: Math.max(0, end - state.logEndOffset),
    lastFetchMs: state.lastFetchTimestamp < 0 ? null : state.lastFetchTimestamp,
    lastCaughtUpMs: state.lastCaughtUpTimestamp < 0 ? null : state.lastCaughtUpTimestamp
  })
  const voters = currentVoters.map((state) => member(state, state.replicaId === leaderId ? 'leader' : 'follower'))
  const members = [...voters, ...observers.map((state) => member(state, 'observer'))]
  return { leader: leaderId, epoch: leaderEpoch, highWatermark, members: members.toSorted((a, b) => a.id - b.id) }
}
