import { backoffMs, BrokerId, type Clock, type Logger, rankOfRack, type Scheduler, type Timer } from '@gregor/base'
import { type BrokerConfig, brokerValues } from '@gregor/config'
import type { MetadataImage } from '@gregor/metadata'
import type { FailureDetector } from '@gregor/rpc'
import { isDraining } from '../core/draining.ts'
import type { RaftDriver } from '../raft/raft-driver.ts'

/**
 * A voter in a more preferred site must pass two consecutive health checks before it takes over, so that a node that
 * keeps crashing is not chosen.
 */
const CHECK_INTERVAL_MS = 5_000
/**
 * The pause between controller transfers grows, because nodes with different config files may disagree about the
 * preferred site.
 */
const backoff = { minMs: CHECK_INTERVAL_MS, maxMs: 600_000 }

export interface ControllerPlacementOptions {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly image: MetadataImage
  readonly raft: Pick<RaftDriver, 'status' | 'handOver'>
  /**
   * Returns the rack that a quorum member has reported. A controller-only node has no broker registration to read the
   * rack from.
   */
  readonly reportedRack: (member: BrokerId) => string | undefined
  readonly detector: Pick<FailureDetector, 'hasRespondedSince'>
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/**
 * Moves the active controller to the most preferred site that has a healthy voter, according to the default
 * `gregor.leader.racks`.
 */
export class ControllerPlacement {
  readonly #options: ControllerPlacementOptions
  #isActive = false
  #timer: Timer | undefined
  #candidates: readonly number[] = []
  #transfer = { atMs: -Infinity, repeats: 0 }
  readonly #warnedOf = new Set<string>()

  constructor(options: ControllerPlacementOptions) {
    this.#options = options
  }

  setActive(isActive: boolean): void {
    this.#isActive = isActive
    this.#timer?.cancel()
    this.#timer = undefined
    this.#candidates = []
    this.configChanged()
  }

  /** Starts the checks if they are needed. No timer runs if the cluster has no preferred racks. */
  configChanged(): void {
    if (!this.#isActive || this.#timer !== undefined || this.#preferred().length === 0) return
    const { clock, scheduler } = this.#options
    const sinceMs = clock.monotonicMs()
    const committed = this.#options.image.appliedIndex
    this.#timer = scheduler.after(CHECK_INTERVAL_MS, () => {
      this.#timer = undefined
      this.#warnOfUnknownRacks()
      this.#check(sinceMs + CHECK_INTERVAL_MS / 2, committed)
      this.configChanged()
    })
  }

  /** Lower is better. */
  rank(member: number): number {
    return rankOfRack(this.#preferred(), this.rackOf(BrokerId(member)))
  }

  rackOf(id: BrokerId): string | null | undefined {
    const { nodeId, config, image, reportedRack } = this.#options
    return id === nodeId ? config.values['broker.rack'] : (image.brokers.get(id)?.rack ?? reportedRack(id))
  }

  #preferred(): readonly string[] {
    const { image, nodeId, config } = this.#options
    return brokerValues(image, nodeId, config)['gregor.leader.racks']
  }

  /** A value in server.properties cannot be validated at startup, because the racks of the other nodes are unknown. */
  #warnOfUnknownRacks(): void {
    const { image, raft, logger } = this.#options
    const nodes = [...image.brokers.keys(), ...(raft.status?.members ?? []).map(({ id }) => BrokerId(id))]
    for (const entry of this.#preferred()) {
      if (this.#warnedOf.has(entry) || nodes.some((id) => rankOfRack([entry], this.rackOf(id)) === 0)) continue
      this.#warnedOf.add(entry)
      logger.warn(
        { rack: entry },
        'gregor.leader.racks lists a site or rack that has no node, so that entry has no effect'
      )
    }
  }

  #check(respondedSinceMs: number, committed: number): void {
    const { nodeId, image, raft, detector, clock, logger } = this.#options
    const isHealthy = (id: BrokerId): boolean => {
      const { fenced = false, inControlledShutdown = false } = image.brokers.get(id) ?? {}
      return (
        !fenced && !inControlledShutdown && !isDraining(image, id) && detector.hasRespondedSince(id, respondedSinceMs)
      )
    }
    const better = (raft.status?.members ?? [])
      .filter(({ id, learner, matchIndex }) => !learner && matchIndex >= committed && isHealthy(BrokerId(id)))
      .flatMap(({ id }) => (this.rank(id) < this.rank(nodeId) ? id : []))
    const steady = better.filter((id) => this.#candidates.includes(id))
    this.#candidates = better
    const [successor] = steady.sort((left, right) => this.rank(left) - this.rank(right))
    const sinceMs = clock.monotonicMs() - this.#transfer.atMs
    if (successor === undefined || sinceMs < backoffMs(this.#transfer.repeats, backoff)) return
    const repeats = sinceMs > 2 * backoff.maxMs ? 0 : this.#transfer.repeats + 1
    this.#transfer = { atMs: clock.monotonicMs(), repeats }
    logger.info(
      { controller: successor },
      'moving the active controller to a more preferred site in gregor.leader.racks'
    )
    raft.handOver((voter) => (voter === successor ? 0 : Infinity))
  }
}
