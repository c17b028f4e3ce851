import { backoffMs, type BrokerId } from '@gregor/base'
import type { IsrChange } from '@gregor/controller'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { FollowerPosition, Partition } from '../partition.ts'

const BACKOFF_MS_MAX = 10_000

/** The attempts of an unusable replica to become ineligible for election. A successful one starts a new leader epoch. */
export class Withdrawal {
  readonly #context: ReplicationContext
  readonly #partition: Partition
  readonly #followers = new Map<BrokerId, FollowerPosition>()
  #refusals = 0
  #isLastCandidate = false

  constructor(context: ReplicationContext, partition: Partition) {
    this.#context = context
    this.#partition = partition
  }

  /** Whether the controller has responded that no other replica can be elected. */
  get isLastCandidate(): boolean {
    return this.#isLastCandidate
  }

  /** The positions that followers have reported in this leader epoch. There are none unless this replica was elected. */
  get followers(): FollowerPosition[] {
    const { replicas, leaderEpoch } = this.#partition.metadata
    const reported = replicas.flatMap((broker) => this.#followers.get(broker) ?? [])
    return reported.filter((position) => position.leaderEpoch === leaderEpoch)
  }

  noteFollower(position: FollowerPosition): void {
    this.#followers.set(position.brokerId, position)
  }

  /** Returns the request for the next attempt. */
  change(): IsrChange {
    const { topicId, index, metadata } = this.#partition
    const { leaderEpoch, partitionEpoch } = metadata
    const change = { topicId, partition: index, leaderEpoch, partitionEpoch }
    const successor = this.#uncleanSuccessor()
    if (successor === undefined) return { ...change, isr: [], withdraw: true }
    return { ...change, isr: [{ brokerId: successor.brokerId, brokerEpoch: successor.brokerEpoch }] }
  }

  /** Returns the delay before the next attempt. The delay doubles with each refusal. */
  refused(errorCode: number): number {
    if (errorCode === ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE) this.#isLastCandidate = true
    return backoffMs(this.#refusals++, { minMs: this.#context.limits.isrRetryMs, maxMs: BACKOFF_MS_MAX })
  }

  /**
   * An unclean election by the controller could pick a replica that has also lost its log. The last candidate knows its
   * followers' positions, so it resigns in favor of the most advanced one, as in KIP-966's unclean recovery.
   */
  #uncleanSuccessor(): FollowerPosition | undefined {
    if (!this.#isLastCandidate || !this.#partition.settings['unclean.leader.election.enable']) return undefined
    const { brokers, image } = this.#context
    const running = this.followers.filter(
      ({ brokerId, brokerEpoch }) => brokers.isActive(brokerId) && image.brokers.get(brokerId)?.epoch === brokerEpoch
    )
    return running.toSorted((one, other) => other.lastEpoch - one.lastEpoch || other.logEndOffset - one.logEndOffset)[0]
  }
}
