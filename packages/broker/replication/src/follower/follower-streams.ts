import { addressText, NO_BROKER, type BrokerId } from '@gregor/base'
import type { PeerAddress } from '@gregor/rpc'
import type { Partition, ReplicaFetcher } from '../partition.ts'
import { FollowerStream, type FollowerStreamHost } from './follower-stream.ts'
import { Intake } from './intake.ts'

export class FollowerStreams implements ReplicaFetcher {
  readonly #host: Omit<FollowerStreamHost, 'address'>
  readonly #streams = new Map<BrokerId, FollowerStream>()
  readonly #leaders = new Map<Partition, FollowerStream>()
  readonly #addresses = new Map<BrokerId, string>()

  constructor(host: Omit<FollowerStreamHost, 'address' | 'intake'>) {
    this.#host = { ...host, intake: new Intake(host.context) }
  }

  /** Starts following the partition's current leader in its current epoch. */
  follow(partition: Partition): void {
    this.unfollow(partition)
    const { leader, leaderEpoch } = partition.state
    if (leader === NO_BROKER) return
    const stream = this.#streamTo(leader)
    this.#leaders.set(partition, stream)
    stream.follow(partition, leaderEpoch)
  }

  unfollow(partition: Partition): void {
    const stream = this.#leaders.get(partition)
    if (stream === undefined) return
    this.#leaders.delete(partition)
    stream.unfollow(partition)
    // Close the stream later, because the same metadata change may add other partitions with this leader.
    if (stream.isIdle) this.#host.context.scheduler.defer(() => this.#closeIdle(stream))
  }

  acknowledge(partition: Partition): void {
    this.#leaders.get(partition)?.acknowledge(partition)
  }

  isFollowing(partition: Partition): boolean {
    return this.#leaders.get(partition)?.isFollowing(partition) === true
  }

  /** Called when a broker's registration has changed. The broker may have a new address or may be back online. */
  brokerChanged(broker: BrokerId): void {
    const stream = this.#streams.get(broker)
    if (stream === undefined) return
    const now = this.#identityOf(broker)
    if (now === this.#addresses.get(broker)) return stream.connect()
    this.#addresses.set(broker, now)
    stream.reconnect()
  }

  ownEpochChanged(): void {
    for (const stream of this.#streams.values()) stream.brokerEpochChanged()
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.close()
    this.#streams.clear()
    this.#leaders.clear()
  }

  #streamTo(leader: BrokerId): FollowerStream {
    const present = this.#streams.get(leader)
    if (present !== undefined) return present
    const stream = new FollowerStream({ ...this.#host, address: () => this.#addressOf(leader) }, leader)
    this.#streams.set(leader, stream)
    this.#addresses.set(leader, this.#identityOf(leader))
    return stream
  }

  #closeIdle(stream: FollowerStream): void {
    if (!stream.isIdle || this.#streams.get(stream.leader) !== stream) return
    this.#streams.delete(stream.leader)
    this.#addresses.delete(stream.leader)
    stream.close()
  }

  #addressOf(leader: BrokerId): PeerAddress | undefined {
    const broker = this.#host.context.image.brokers.get(leader)
    return broker === undefined ? undefined : { nodeId: leader, host: broker.rpcHost, port: broker.rpcPort }
  }

  /** Returns a key that changes when the leader restarts or changes its address. */
  #identityOf(leader: BrokerId): string {
    const broker = this.#host.context.image.brokers.get(leader)
    return broker === undefined ? '' : `${broker.epoch} ${addressText({ host: broker.rpcHost, port: broker.rpcPort })}`
  }
}
