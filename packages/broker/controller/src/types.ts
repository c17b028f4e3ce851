import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  PartitionEpoch,
  PartitionIndex,
  ProducerId,
  TopicId
} from '@gregor/base'
import type {
  LinkChange,
  MetadataDelta,
  MetadataImage,
  SessionChange,
  TopicManifest,
  TopicOrigin
} from '@gregor/metadata'
import type { Api } from '@gregor/protocol'
import type { RaftStatus } from 'raft-ts'
import type { BalanceReport } from './balance/report.ts'

/** A proposed ISR member. It also identifies which incarnation of the broker the leader has heard from (KIP-903). */
export interface IsrMember {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
}

/** A leader's request to change the ISR. It is applied only if the partition's epochs still match. */
export interface IsrChange {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly isr: readonly IsrMember[]
  /**
   * Set if the broker's own replica is damaged, whether or not that replica is the leader. Until the replica has caught
   * up with another leader, it must not be the leader, an ISR member or an eligible leader replica. If this field is
   * set, `isr` is empty.
   */
  readonly withdraw?: boolean
  /** Set if the leader is low on disk space. Another replica in `isr` should take over if it has enough space. */
  readonly handOver?: boolean
  /** If set, the leader is asking to raise its leader epoch to at least this value. Nothing else is changed. */
  readonly leaderEpochMin?: LeaderEpoch
}

/** The controller's result for one IsrChange. After a version error, it contains the current partition state. */
export interface IsrChangeOutcome {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  /** 0 on success, or an error such as INVALID_UPDATE_VERSION, FENCED_LEADER_EPOCH or INELIGIBLE_REPLICA. */
  readonly errorCode: number
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly isr: readonly BrokerId[]
  readonly elr: readonly BrokerId[]
}

/** A change to the state of a topic's objects in the bucket. Each change is idempotent. */
export type TierChange = { readonly topicId: TopicId } & (
  | {
      /**
       * `empty` is accepted only if the objects that were just listed may be deleted. `swept` reports that a listing
       * found no objects. `forget` reports that another listing, much later, still found no objects.
       */
      readonly kind: 'empty' | 'swept' | 'forget'
    }
  | {
      /** Adopts a topic that was deleted in a cluster that no longer exists, and treats it as newly deleted. */
      readonly kind: 'keep'
      readonly manifest: TopicManifest
    }
  | {
      /** Recreates the topic. */
      readonly kind: 'restore'
      readonly manifest: TopicManifest
      readonly origin: TopicOrigin
      /** This id is higher than the id of every producer that wrote any of the topic's last records. */
      readonly nextProducerId: number
      /** The time when this cluster deleted the topic. Undefined if the topic never existed in this cluster. */
      readonly deletedMs: number | undefined
      readonly validateOnly: boolean
    }
)

export interface ForwardedFrom {
  readonly principal: string
  readonly clientId: string
}

export interface ForwardOptions {
  readonly timeoutMs: number
  readonly from: ForwardedFrom
  /** Called on a retry. An earlier attempt may have taken effect, but the response describes only the last attempt. */
  readonly onResent?: (() => void) | undefined
  /** Receives the metadata log index at which the change is complete, if the controller reports it. */
  readonly onIndex?: ((index: number) => void) | undefined
}

/** No active controller responded in time. The change may have taken effect anyway. */
export class ControllerUnavailableError extends Error {
  override readonly name = 'ControllerUnavailableError'
}

/**
 * Sends a broker's requests to the active controller. The client keeps looking for the controller, even across
 * failovers. A call rejects with a ControllerUnavailableError at its deadline, or with a ProtocolError if the
 * controller rejects the request.
 */
export interface ControllerClient {
  /** Forwards a client's admin request. A retry still reports success for a topic that an earlier attempt created. */
  forward<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    options: ForwardOptions
  ): Promise<Response>
  /** Returns the results in the order of the changes. The default timeout is `request.timeout.ms`. */
  alterPartition(
    changes: readonly IsrChange[],
    options?: { readonly timeoutMs: number }
  ): Promise<readonly IsrChangeOutcome[]>
  /** Reserves `count` producer ids, starting at `first`. */
  allocateProducerIds(): Promise<{ readonly first: ProducerId; readonly count: number }>
  /** Resolves with the controller's reason for rejecting the change, or with undefined on success. */
  changeTier(change: TierChange): Promise<string | undefined>
  /** Resolves with the metadata index at which the change has taken effect. */
  changeLinks(change: LinkChange): Promise<number>
  /** Opens or ends a console session. A controller that runs 0.3.0 rejects the call. */
  changeSession(change: SessionChange, timeoutMs: number): Promise<void>
  /**
   * Reports that the connection to `peer` broke. Resolves with true if the controller finds that the peer is alive.
   * Resolves with false if the peer is not alive or no controller responds. Never rejects.
   */
  reportPeerDown(peer: BrokerId): Promise<boolean>
}

/** Called after each committed batch is applied, with the changes and the new image. */
export type DeltaListener = (delta: MetadataDelta, image: MetadataImage) => void

export interface BrokerLifecycle {
  /** The largest recent difference between this host's clock and that of the active controller. */
  readonly clockSkewMs: number
  /** Resolves when this incarnation is registered and unfenced. Rejects if the registration fails permanently. */
  readonly ready: Promise<void>
  /** -1 until registered. */
  readonly brokerEpoch: BrokerEpoch
  readonly fenced: boolean
  /** The monotonic time at which this broker started waiting for a controller response. Undefined if not waiting. */
  readonly unansweredSinceMs: number | undefined
  /** Called when the node's `appliedIndex` has advanced. The controller may be waiting for this event. */
  applied(): void
  onBrokerEpoch(listener: (epoch: BrokerEpoch) => void): void
  /** Whether the metadata shows that the other brokers, and with them the quorum, are stopping or have stopped. */
  readonly isLastBroker: boolean
  /** Moves leadership to other brokers. Resolves on approval, on timeout, or when no quorum is left to approve. */
  controlledShutdown(timeoutMs: number): Promise<{ readonly letGo: boolean }>
}

/**
 * The controller side of a node: a quorum member, a replica of the metadata, and a client of the active controller.
 * Every node builds the same image from its own copy of the metadata log.
 */
export interface ControllerNode {
  /** Opens the metadata log, joins the quorum and serves the controller's RPCs. */
  start(): Promise<void>
  /** The applied metadata. The object is updated in place. */
  readonly image: MetadataImage
  /**
   * Resolves with true once `image` contains every change that was committed before the call. Resolves with false if a
   * majority of the quorum does not confirm that in time.
   */
  catchUp(timeoutMs: number): Promise<boolean>
  /** Listeners are called in the order in which they were added. Returns a function that unsubscribes. */
  onDelta(listener: DeltaListener): () => void
  /** True if this node is the active controller: it leads the quorum and has applied all entries from earlier terms. */
  readonly isActive: boolean
  /** The quorum leader according to this node, or NO_BROKER if it is unknown. */
  readonly leaderId: BrokerId
  /** The state of this member of the quorum; undefined until it has loaded its log. */
  readonly quorumStatus: RaftStatus | undefined
  /** Explains why the quorum cannot elect a leader on its own, and how to fix that. Undefined if unknown. */
  readonly whyQuorumIsLost: string | undefined
  /** While there is no leader, the reason why another node cannot work with this one, such as its release. */
  readonly whyPeersRefuse: string | undefined
  /** Reports the balancer's state and next moves. Returns undefined unless this node is the active controller. */
  balance(): Promise<BalanceReport> | undefined
  readonly client: ControllerClient
  readonly lifecycle: BrokerLifecycle
  /** Hands over leadership, leaves the quorum and closes the metadata log. */
  stop(): Promise<void>
}
