import { BrokerId, silentLogger } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { planRecovery } from '@gregor/controller'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { type PeerConnection, PeerError, type Peers } from '@gregor/rpc'
import { expect } from '@jest/globals'
import type { Stage } from './stage.ts'

const unreachable: Peers = {
  connect: (address) =>
    ({
      address,
      call: () => Promise.reject(new PeerError('broken', 'down')),
      close: () => {}
    }) as unknown as PeerConnection
}

/** Runs `gregor recover-quorum` on a stopped node that cannot reach the others. */
export async function recover({ cluster }: Stage, id = 1): Promise<void> {
  const { raft } = cluster.node(id).storage
  const plan = await planRecovery({
    nodeId: BrokerId(id),
    stored: raft.content,
    address: { host: `node${id}`, port: 9093 },
    configured: [],
    bootstrapServers: [],
    createPeers: () => unreachable,
    config: parseBrokerConfig(new Map([['node.id', String(id)]])).config,
    wallMs: cluster.clock.wallMs(),
    logger: silentLogger
  })
  if (!plan.ok) throw new Error(plan.error)
  const { origin, snapshot, hardState } = plan.value.write
  raft.put({ origin, snapshot, hardState, entries: [] }, true)
}

export async function createOn(stage: Stage, name: string, brokerIds: number[], node = 2): Promise<void> {
  const topic = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: []
  }
  const response = await stage.ask(CreateTopicsApi, { topics: [topic], timeoutMs: 10_000 }, { node })
  expect(response!.topics[0]!.errorCode).toBe(0)
}

export const allVote = ({ cluster }: Stage): boolean =>
  cluster.isSettled() &&
  cluster.nodes.every(({ running }) => running!.controller.quorumStatus!.confState.voters.length === 3)
