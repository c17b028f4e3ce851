import { type BrokerId, err, type Logger, ok, type Result } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import { decodeMetadataBatch, MetadataStore, unsupportedFeature } from '@gregor/metadata'
import { noNode } from 'raft-ts'
import type { QuorumState } from '../core/quorum/bootstrap.ts'
import { hasLostLog, isMajority } from '../core/quorum/lost-quorum.ts'
import {
  isNewer,
  type MetadataCopy,
  type PartitionAtRisk,
  partitionsAtRisk,
  recoveredSnapshot,
  replayLog
} from '../core/quorum/recovery.ts'
import type { RaftWrite, StoredRaft } from '../raft/raft-storage.ts'
import { AddressBook, type AddressBookOptions } from './address-book.ts'
import { QuorumClient } from './quorum-client.ts'

export interface RecoveryOptions extends Omit<AddressBookOptions, 'image' | 'peers'> {
  /** The stored metadata log of this node. The node is not running. */
  readonly stored: StoredRaft
  readonly address: { readonly host: string; readonly port: number }
  readonly createPeers: (clusterId: string) => AddressBookOptions['peers']
  readonly config: BrokerConfig
  readonly wallMs: number
  readonly logger: Logger
}

/** The state of another node, as observed during the recovery. */
interface ExaminedNode {
  readonly nodeId: BrokerId
  readonly voter: boolean
  /** 'lost' means that the running node has either no metadata log or an outdated one. */
  readonly metadata: 'present' | 'lost' | 'unknown'
  readonly failure?: string | undefined
}

export interface RecoveryPlan {
  readonly clusterId: string
  /** The newest copy of the metadata. The recovered quorum starts from this copy. */
  readonly source: { readonly nodeId: BrokerId; readonly term: number; readonly index: number; readonly topics: number }
  readonly nodes: readonly ExaminedNode[]
  /** True if a majority of the voters may still have their logs, so starting them may make the recovery unnecessary. */
  readonly mayBeNeedless: boolean
  readonly partitionsAtRisk: readonly PartitionAtRisk[]
  /** The single atomic write to this node's metadata log that performs the recovery. */
  readonly write: RaftWrite
}

/** Several rounds are needed, because each round tries only one address per node and may discover more nodes. */
const ROUNDS = 3

/** Plans a recovery that makes this node the only voter, but does not apply it. On failure, returns the reason. */
export async function planRecovery(options: RecoveryOptions): Promise<Result<RecoveryPlan, string>> {
  const { nodeId, stored, address, logger } = options
  const { origin } = stored
  const own = replayLog(nodeId, stored.snapshot, stored.entries)
  const { clusterId } = own.image
  if (origin === undefined || clusterId === undefined) {
    const why = stored.lost?.reason ?? `node ${nodeId} has no metadata`
    return err(`${why}. Run this command on a controller that still has its metadata log`)
  }
  const book = new AddressBook({ ...options, peers: options.createPeers(clusterId), image: own.image })
  const client = new QuorumClient({ nodeId, directoryId: origin.directoryId, address: () => address, book, logger })
  try {
    const states = new Map<BrokerId, QuorumState>()
    for (let round = 0; round < ROUNDS; round++)
      for (const [id, state] of await client.queryAll()) states.set(id, state)
    const leader = [...states.values()].find(({ leads }) => leads)
    if (leader)
      return err(
        `the quorum is working, and node ${leader.nodeId} is its leader. Start this node, and it will join automatically`
      )
    const newest = await newestCopy(own, states, client)
    if (!newest.ok) return newest
    const { image, ...position } = newest.value
    const unsupported = unsupportedFeature(image)
    if (unsupported !== undefined)
      return err(`the cluster uses ${unsupported}: use the same Gregor version as the cluster's nodes`)
    const others = [...image.quorumMembers.values()].filter((member) => member.nodeId !== nodeId)
    const nodes = others.map((member): ExaminedNode => {
      const state = states.get(member.nodeId)
      const node = { nodeId: member.nodeId, voter: member.voter }
      if (state === undefined) return { ...node, metadata: 'unknown', failure: client.failureOf(member) }
      return { ...node, metadata: hasLostLog(image, state) ? 'lost' : 'present' }
    })
    const voters = [...image.quorumMembers.values()].filter(({ voter }) => voter).length
    const lost = nodes.filter(({ voter, metadata }) => voter && metadata === 'lost').length
    const idsWhere = (empty: boolean) =>
      [...states.values()].filter((state) => state.empty === empty).map((state) => state.nodeId)
    const disks = { surviving: new Set([nodeId, ...idsWhere(false)]), empty: new Set(idsWhere(true)) }
    const self = { nodeId, directoryId: origin.directoryId, ...address, voter: true }
    const snapshot = recoveredSnapshot(newest.value, { ...options, self, disks })
    return ok({
      clusterId,
      source: { ...position, topics: image.topics.size },
      nodes: nodes.toSorted((one, other) => one.nodeId - other.nodeId),
      mayBeNeedless: isMajority(voters - lost, voters),
      partitionsAtRisk: partitionsAtRisk(image, disks),
      write: {
        origin: { ...origin, joining: false, contacts: others },
        snapshot,
        entries: [],
        hardState: { term: snapshot.term, vote: noNode, commit: snapshot.index },
        sync: true
      }
    })
  } finally {
    book.close()
  }
}

/** Brokers also have copies of the metadata, and a broker's copy may be newer than the surviving voter's. */
async function newestCopy(
  own: MetadataCopy,
  states: ReadonlyMap<BrokerId, QuorumState>,
  client: QuorumClient
): Promise<Result<MetadataCopy, string>> {
  let newest: Omit<MetadataCopy, 'image'> = own
  for (const { nodeId, applied } of states.values()) {
    if (applied !== undefined && isNewer(applied, newest)) newest = { nodeId, ...applied }
  }
  if (newest === own) return ok(own)
  const { nodeId } = newest
  const copy = await client.fetchAppliedMetadata(nodeId)
  if (copy === undefined)
    return err(`node ${nodeId} has newer metadata than this node, but did not send that metadata. Try again`)
  const image = new MetadataStore()
  image.restore(copy.index, decodeMetadataBatch(copy.records))
  return ok({ nodeId, term: copy.term, index: copy.index, image })
}
