import { BrokerId } from '@gregor/base'
import type { PeerIdentity, StreamEnd } from '@gregor/rpc'
import type { ReplicationContext } from '../context.ts'
import type { LeadStream } from '../ports.ts'
import type { Partition } from '../partition.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { IsolationWatch } from '../isr/isolation-watch.ts'
import { LeaderStream } from './leader-stream.ts'
import type { StreamLoad } from './pusher.ts'

export interface LeaderStreamsPorts {
  readonly context: ReplicationContext
  readonly partitions: HostedPartitions
  readonly isolation: IsolationWatch
  readonly reportPeerDown: (broker: BrokerId) => void
}

/** The streams from this broker's followers. Only the latest incarnation of each follower has a stream. */
export class LeaderStreams {
  readonly #ports: LeaderStreamsPorts
  readonly #streams = new Set<LeaderStream>()
  readonly #byFollower = new Map<BrokerId, LeaderStream>()
  #closed = false

  constructor(ports: LeaderStreamsPorts) {
    this.#ports = ports
  }

  accept(peer: PeerIdentity, stream: LeadStream): void {
    if (this.#closed) {
      stream.listen({ onMessage: () => {}, onEnd: () => {} })
      stream.close()
      return
    }
    const { context, partitions, isolation } = this.#ports
    const accepted = new LeaderStream(
      {
        context,
        partitions,
        isolation,
        windowBytes: () => this.#windowBytes(),
        introduce: (newcomer) => this.#introduce(newcomer),
        onEnd: (ended, end) => this.#onEnd(ended, end)
      },
      BrokerId(peer.nodeId),
      stream
    )
    if (!accepted.ended) this.#streams.add(accepted)
  }

  loads(): Map<BrokerId, StreamLoad> {
    return new Map([...this.#byFollower].map(([follower, stream]) => [follower, stream.load]))
  }

  roleChanged(partition: Partition): void {
    for (const stream of this.#streams) stream.roleChanged(partition)
  }

  close(): void {
    this.#closed = true
    for (const stream of this.#streams) stream.close()
  }

  /** Each stream's window shrinks as followers are added, to limit the memory that stalled followers can tie up. */
  #windowBytes(): number {
    const { config, limits } = this.#ports.context
    const shareBytes = limits.streamsWindowBytes / Math.max(1, this.#streams.size)
    return Math.floor(Math.min(config['replica.fetch.response.max.bytes'], shareBytes))
  }

  /** Keeps only the newest stream of the follower's latest incarnation, so that stale acks are ignored. (B21) */
  #introduce(newcomer: LeaderStream): boolean {
    const { follower, brokerEpoch } = newcomer
    const registered = this.#ports.context.brokers.epochOf(follower)
    const present = this.#byFollower.get(follower)
    if (present === newcomer) return true
    const newest = Math.max(registered ?? -1, present?.brokerEpoch ?? -1)
    if (brokerEpoch < newest) {
      this.#ports.context.logger.warn(
        { follower, brokerEpoch, newest },
        'Rejected a stream from a follower with a stale broker epoch'
      )
      return false
    }
    this.#byFollower.set(follower, newcomer)
    present?.close()
    return true
  }

  #onEnd(stream: LeaderStream, end: StreamEnd): void {
    this.#streams.delete(stream)
    const { follower } = stream
    if (this.#byFollower.get(follower) !== stream) return
    this.#byFollower.delete(follower)
    if (this.#closed) return
    // This broker may be the one that is isolated.
    this.#ports.context.controller.probe()
    if (end.kind !== 'broken') return
    this.#ports.context.logger.info({ follower, reason: end.message }, 'The replication stream to a follower broke')
    this.#ports.reportPeerDown(follower)
  }
}
