import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  PartitionEpoch,
  PartitionIndex,
  ProducerId,
  TopicId
} from '@gregor/base'
import type { MetadataDelta, MetadataImage, TopicManifest, TopicOrigin } from '@gregor/metadata'
import type { Api } from '@gregor/protocol'
import type { RaftStatus } from 'raft-ts'
import type { BalanceReport } from './balance/report.ts'

/** A replica for the ISR, with the incarnation that the leader has heard from (KIP-903). */
export interface IsrMember {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
}

/** A leader's request to change the ISR; it depends on the state that the leader knows. */
export interface IsrChange {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly isr: readonly IsrMember[]
  /**
   * The broker's own replica is damaged, whether it leads or not: it must not lead or count as in sync or eligible before it
   * has caught up with another leader. `isr` is empty then.
   */
  readonly withdraw?: boolean
  /** The broker leads and has no room for records of producers: another replica of `isr` is to lead, on a broker with room. */
  readonly handOver?: boolean
  /** The broker leads, and needs at least this leader epoch. Nothing else changes. */
  readonly leaderEpochMin?: LeaderEpoch
}

/** The controller's result for one IsrChange; after a version error, the current state. */
export interface IsrChangeOutcome {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  /** 0 = done. INVALID_UPDATE_VERSION, FENCED_LEADER_EPOCH, INELIGIBLE_REPLICA, UNKNOWN_TOPIC_ID … */
  readonly errorCode: number
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly isr: readonly BrokerId[]
}

/** What becomes of the objects that a topic has in the bucket. Each change may be sent again. */
export type TierChange = { readonly topicId: TopicId } & (
  | {
      /** `empty` is refused unless what was listed before may be deleted. `swept`: a list was empty. `forget`: so was a much later one. */
      readonly kind: 'empty' | 'swept' | 'forget'
    }
  | {
      /** Takes on a topic that a lost cluster had deleted, as if it were deleted now. */
      readonly kind: 'keep'
      readonly manifest: TopicManifest
    }
  | {
      /** Makes the topic anew. */
      readonly kind: 'restore'
      readonly manifest: TopicManifest
      readonly origin: TopicOrigin
      /** Above the ids of the producers that wrote its last records. */
      readonly nextProducerId: number
      /** When this cluster deleted it; undefined = it never had it. */
      readonly deletedMs: number | undefined
      readonly validateOnly: boolean
    }
)

/** The client on whose behalf a request is forwarded. */
export interface ForwardedFrom {
  readonly principal: string
  readonly clientId: string
}

export interface ForwardOptions {
  readonly timeoutMs: number
  readonly from: ForwardedFrom
  /** The request is sent again: an earlier attempt may have taken effect, and the response is about the last one. */
  readonly onSentAgain?: (() => void) | undefined
}

/** No active controller answered in time; a change may have taken effect nevertheless. */
export class ControllerUnavailableError extends Error {
  override readonly name = 'ControllerUnavailableError'
}

/**
 * Requests of a broker to the active controller. The client finds the controller, also after a change, until the deadline; then
 * the promise rejects with a ControllerUnavailableError. When the controller refuses, it rejects with a ProtocolError.
 */
export interface ControllerClient {
  /** Forwards an admin request of a client. Topics that an earlier attempt created count as created by the request. */
  forward<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    options: ForwardOptions
  ): Promise<Response>
  /** Results in the order of the changes. The default timeout is `request.timeout.ms`. */
  alterPartition(
    changes: readonly IsrChange[],
    options?: { readonly timeoutMs: number }
  ): Promise<readonly IsrChangeOutcome[]>
  /** Reserves `first` … `first` + `count` - 1. */
  allocateProducerIds(): Promise<{ readonly first: ProducerId; readonly count: number }>
  /** Resolves with why the controller refuses; undefined = it is done. */
  changeTier(change: TierChange): Promise<string | undefined>
  /**
   * The connection to `peer` broke. Resolves with whether the controller found it alive; false also when no controller answers.
   * Never rejects.
   */
  reportPeerDown(peer: BrokerId): Promise<boolean>
}

/** Called after each committed batch is applied, with the changes and the new image. */
export type DeltaListener = (delta: MetadataDelta, image: MetadataImage) => void

/** The state of this broker in the cluster. */
export interface BrokerLifecycle {
  /** Resolves when this incarnation is registered and unfenced; rejects when it is refused permanently. */
  readonly ready: Promise<void>
  /** -1 until registered. */
  readonly brokerEpoch: BrokerEpoch
  readonly fenced: boolean
  /** Since when the controller has owed this broker a response (monotonic time); undefined = it does not. */
  readonly unansweredSinceMs: number | undefined
  /** The node's `appliedIndex` has advanced: the controller may be waiting for that. */
  applied(): void
  onBrokerEpoch(listener: (epoch: BrokerEpoch) => void): void
  /** Moves leaderships away; resolves when the controller allows the shutdown, or at the deadline. */
  controlledShutdown(timeoutMs: number): Promise<{ readonly letGo: boolean }>
}

/**
 * The controller half of a node: member of the quorum, replica of the metadata, and client of the active controller. Every node
 * replays the same image from its own copy of the metadata log.
 */
export interface ControllerNode {
  /** Opens the metadata log, joins the quorum and serves the controller's RPCs. */
  start(): Promise<void>
  /** The applied metadata; always the same object. */
  readonly image: MetadataImage
  /** Listeners are called in the order in which they were added. Returns a function that unsubscribes. */
  onDelta(listener: DeltaListener): () => void
  /** Whether this node is the active controller: it leads the quorum and has applied everything before its term. */
  readonly isActive: boolean
  /** The leader of the quorum as known to this node; NO_BROKER = unknown. */
  readonly leaderId: BrokerId
  /** The state of this member of the quorum; undefined until it has loaded its log. */
  readonly quorumStatus: RaftStatus | undefined
  /** Why the quorum cannot elect a leader without an operator, and what to do; undefined = this node knows no such reason. */
  readonly whyQuorumIsLost: string | undefined
  /** What the balancer does and would do; undefined while another node is the active controller. */
  balance(): Promise<BalanceReport> | undefined
  readonly client: ControllerClient
  readonly lifecycle: BrokerLifecycle
  /** Hands over leadership, leaves the quorum and closes the metadata log. */
  stop(): Promise<void>
}
