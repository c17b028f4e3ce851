import {
  type BrokerId,
  type Clock,
  type Logger,
  yieldToEventLoop,
  type Scheduler,
  type Timer,
  within
} from '@gregor/base'
import { brokerValues } from '@gregor/config'
import {
  type BalanceCluster,
  explainMove,
  explainUnevenSite,
  explainUnplaceable,
  type InSlices,
  type LeaderChange,
  type MetadataDelta,
  type MetadataImage,
  type Move,
  planLeaders,
  planLeadersAway,
  planMoves,
  unevenSites,
  unplaceable
} from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { alterPartitionReassignments } from '../core/admin/alter-partition-reassignments.ts'
import { electLeaders } from '../core/admin/elect-leaders.ts'
import { balanceCluster } from '../core/balance/balance-cluster.ts'
import { copiedBy, nextMoves, stillApplies } from '../core/balance/next-moves.ts'
import { balanceObstacle, lostMoves, movesBlocker } from '../core/balance/obstacles.ts'
import type { ReportedDir } from '../core/balance/replica-loads.ts'
import { type UnsettledBrokers, unsettledBrokers, withoutUnsettled } from '../core/balance/unsettled-brokers.ts'
import type { ActiveController } from '../node/active-controller.ts'
import { keyOf, MoveLedger } from './move-ledger.ts'
import type { BalanceReport, PlannedMove, StuckReplica } from './report.ts'

export interface BalancerOptions {
  readonly nodeId: BrokerId
  readonly active: ActiveController
  /** Returns the contents of a broker's log dirs. Rejects if the broker does not respond. */
  readonly logDirsOf: (broker: BrokerId) => Promise<readonly ReportedDir[]>
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

const REPORT_INTERVAL_MS = 300_000
/** The maximum age of a report that is used for planning. */
const REPORT_AGE_MAX_MS = 60_000
const SLOW_REPORT_MS = 5000
/** How long a drain request waits for reports. A broker that does not respond must not make the request time out. */
const REFRESH_WAIT_MS = 2000
const ROUND_INTERVAL_MS = 10_000
/** The delay between the end of a move and the next round. Moves that end close together share one round. */
const FOLLOW_UP_DELAY_MS = 200
const MOVES_PER_PLAN = 100
/** This limit is low, because each leader change forces clients to look up the new leader. */
const LEADERS_PER_PLAN = 5
/**
 * The number of leader changes in one request when leadership is being moved off a departing broker. All of these
 * changes happen at the same time, as they do in a shutdown.
 */
const LEADERS_AWAY_PER_PLAN = 1_000
/** The length of one time slice when the balancer plans for many partitions. */
const SLICE_MS = 3

/** Executes the planner's proposals while this node is the active controller. */
export class Balancer {
  readonly #options: BalancerOptions
  readonly #ledger: MoveLedger
  readonly #sinceMs: number
  #reportedMs = Number.NEGATIVE_INFINITY
  /** The brokers that have sent a report, or that are too slow to be asked again before all reports are due. */
  readonly #asked = new Set<BrokerId>()
  /** The report requests that are in flight. */
  readonly #pending = new Map<BrokerId, Promise<void>>()
  /** Planned moves that are waiting for other moves to finish. */
  #waiting: readonly Move[] = []
  /** Whether the cluster has changed in a way that invalidates the last plan. */
  #isStale = true
  /** Whether any moves have ended since the last round. */
  #hasEnded = false
  #timer: Timer | undefined
  #roundMs = Infinity
  #busy = false
  #stopped = false

  constructor(options: BalancerOptions) {
    this.#options = options
    this.#ledger = new MoveLedger(this.#image, options.clock.wallMs())
    this.#sinceMs = options.clock.monotonicMs()
  }

  start(): void {
    this.#roundAfter(ROUND_INTERVAL_MS)
  }

  stop(): void {
    this.#stopped = true
    this.#timer?.cancel()
  }

  note(delta: MetadataDelta, image: MetadataImage): void {
    const { ended, foreign } = this.#ledger.note(delta, image)
    for (const { name } of delta.removedTopics) this.#options.active.core.state.loads.forgetTopic(name)
    // A new broker may reuse the id of a removed one.
    if (delta.brokers.length > 0) for (const id of this.#asked) if (!image.brokers.has(id)) this.#asked.delete(id)
    this.#hasEnded ||= ended
    if (foreign || delta.removedTopics.length + delta.brokers.length + delta.configs.length > 0) this.#isStale = true
    // The partition may now have too few in-sync replicas, which pauses moves.
    this.#isStale ||= delta.partitions.some(hasLostFollower)
    if (ended || delta.configs.length > 0) this.#roundAfter(FOLLOW_UP_DELAY_MS)
  }

  /** Requests the reports that are missing or too old for planning, and waits briefly for them. */
  async refreshReports(): Promise<void> {
    const reports = [this.#collectReports(REPORT_AGE_MAX_MS), ...this.#pending.values()]
    await within(this.#options.scheduler, REFRESH_WAIT_MS, Promise.all(reports))
  }

  /** Reports the balancer's current activity and the moves that it would start next if nothing blocked it. */
  async report(): Promise<BalanceReport> {
    await this.#collectReports(REPORT_AGE_MAX_MS)
    const cluster = this.#cluster()
    const unsettled = this.#unsettled()
    const possible = await this.#plan(cluster, unsettled)
    const [awaited] = possible.length === 0 ? unsettled.values() : []
    const moves = awaited === undefined ? possible : await this.#plan(cluster)
    const notes = moves.length > 0 ? [] : (await this.#runInSlices(unevenSites(cluster))).map(explainUnevenSite)
    const stuck = await this.#stuck(cluster, moves)
    const reason = (await this.#obstacle(unsettled)) ?? awaited
    const moving = this.#ledger.running.length
    const state = !this.#isEnabled ? 'off' : moving > 0 ? 'moving' : moves.length === 0 ? 'balanced' : 'waiting'
    return { state, reason, moving, moves: moves.map(describe), notes, stuck }
  }

  /** Returns the replicas that prevent brokers from leaving the cluster. `moves` holds the next planned moves. */
  async #stuck(cluster: BalanceCluster, moves: readonly Move[]): Promise<StuckReplica[]> {
    const planned = new Set(moves.map(({ partition }) => keyOf(partition)))
    const stuck: StuckReplica[] = []
    for (const { id: broker, state } of cluster.brokers) {
      if (state !== 'leaving') continue
      for (const replica of await this.#runInSlices(unplaceable(cluster, broker))) {
        const { partition, reason } = replica
        // A replica that is blocked only by rack or host placement will eventually move to a less suitable rack or
        // host. If the plan has reached its size limit, that limit may be the only reason why the move is missing.
        const mayFollow = ['sites', 'racks', 'hosts'].includes(reason.kind) && moves.length === MOVES_PER_PLAN
        if (mayFollow || planned.has(keyOf(partition))) continue
        const text = explainUnplaceable(replica)
        stuck.push({ topic: partition.topic, partition: partition.partition, broker, text })
      }
    }
    return stuck
  }

  get #image(): MetadataImage {
    return this.#options.active.core.state.image
  }

  get #values(): ReturnType<typeof brokerValues> {
    const { active, nodeId } = this.#options
    return brokerValues(this.#image, nodeId, active.core.state.config)
  }

  get #isEnabled(): boolean {
    return this.#values['gregor.balance.enable']
  }

  #unsettled(): UnsettledBrokers {
    return unsettledBrokers(this.#options.active.core.state, this.#options.clock.monotonicMs())
  }

  /**
   * Balancing skips unsettled brokers (those that are down or have just started). However, a broker that has just
   * started can take replicas from a broker that is leaving.
   */
  async #plan(cluster: BalanceCluster, unsettled: UnsettledBrokers = new Map()): Promise<Move[]> {
    const plan = (view: BalanceCluster): Promise<Move[]> =>
      this.#runInSlices(planMoves(view, { movesMax: MOVES_PER_PLAN }))
    if (unsettled.size === 0) return plan(cluster)
    const required = hasLeaving(cluster) ? (await plan(cluster)).filter(isRequired) : []
    if (required.length > 0) return required
    return (await plan(withoutUnsettled(cluster, unsettled))).filter((move) => !isRequired(move))
  }

  async #obstacle(unsettled: UnsettledBrokers): Promise<string | undefined> {
    if (this.#ledger.hasForeign(this.#image)) return 'a manual reassignment is in progress'
    return this.#runInSlices(balanceObstacle(this.#options.active.core.state, unsettled))
  }

  #roundAfter(delayMs: number): void {
    const { clock, scheduler } = this.#options
    const roundMs = clock.monotonicMs() + delayMs
    if (this.#stopped || this.#busy || roundMs >= this.#roundMs) return
    this.#timer?.cancel()
    this.#roundMs = roundMs
    this.#timer = scheduler.after(delayMs, () => void this.#round())
  }

  async #round(): Promise<void> {
    this.#busy = true
    this.#roundMs = Infinity
    try {
      await this.#balance()
    } catch (error) {
      this.#options.logger.warn({ error }, 'Cannot balance the cluster now')
    }
    this.#busy = false
    this.#roundAfter(this.#hasEnded ? FOLLOW_UP_DELAY_MS : ROUND_INTERVAL_MS)
  }

  async #balance(): Promise<void> {
    await this.#collectReports(REPORT_INTERVAL_MS)
    await this.#cancelLostMoves()
    const hadEnded = this.#hasEnded
    this.#hasEnded = false
    if (!this.#isStale && this.#waiting.length > 0) return this.#beginMoves()
    if (!this.#isStale && !hadEnded) return
    await this.#collectReports(REPORT_AGE_MAX_MS)
    this.#isStale = false
    this.#waiting = []
    const mayBalance = this.#isEnabled && (await this.#obstacle(this.#unsettled())) === undefined
    const unsettled = this.#unsettled()
    const cluster = this.#cluster()
    const isAnyLeaving = hasLeaving(cluster)
    // A broker that stays down is eventually treated as leaving the cluster, even if the metadata does not change.
    const isAnyAway = [...cluster.brokers].some(({ state }) => state === 'away')
    if ((!mayBalance && !isAnyLeaving) || movesBlocker(this.#options.active.core.state) !== undefined) {
      // Whatever is blocking the moves may clear without any metadata change.
      this.#isStale = this.#isEnabled || isAnyLeaving || isAnyAway
      return
    }
    if (isAnyLeaving) await this.#moveLeadersAway(cluster)
    const moves = await this.#plan(cluster, unsettled)
    this.#waiting = moves.filter((move) => mayBalance || isRequired(move))
    // An unsettled broker can also become settled without any metadata change.
    this.#isStale ||= (isAnyAway || unsettled.size > 0) && this.#waiting.length === 0
    await this.#beginMoves()
    if (!mayBalance || moves.length > 0 || !this.#values['auto.leader.rebalance.enable']) return
    const settled = withoutUnsettled(cluster, unsettled)
    await this.#changeLeaders(await this.#runInSlices(planLeaders(settled, { changesMax: LEADERS_PER_PLAN })))
  }

  async #moveLeadersAway(cluster: BalanceCluster): Promise<void> {
    for (let changed = LEADERS_AWAY_PER_PLAN; changed === LEADERS_AWAY_PER_PLAN;) {
      const planned = await this.#runInSlices(planLeadersAway(cluster, { changesMax: LEADERS_AWAY_PER_PLAN }))
      changed = await this.#changeLeaders(planned)
    }
  }

  #cluster(): BalanceCluster {
    const { active, clock } = this.#options
    const nowMs = clock.monotonicMs()
    return balanceCluster(active.core.state, {
      loads: active.core.state.loads,
      nowMs,
      replaceAfterMs: this.#values['gregor.balance.replace.after.ms'],
      activeSinceMs: this.#sinceMs,
      wallMs: clock.wallMs()
    })
  }

  /** Cancels moves whose target brokers are down or leaving, since such moves would never finish. */
  async #cancelLostMoves(): Promise<void> {
    const { active, clock, logger } = this.#options
    const lost = lostMoves(active.core.state, { nowMs: clock.monotonicMs(), activeSinceMs: this.#sinceMs }).filter(
      (partition) => this.#ledger.isOwn(keyOf(partition))
    )
    if (lost.length === 0) return
    this.#isStale = true
    logger.info({ partitions: lost.length }, 'canceling replica moves because their target brokers are down or leaving')
    const topics = lost.map(({ topic, partition }) => ({
      name: topic,
      partitions: [{ partitionIndex: partition, replicas: null }]
    }))
    await active.run(
      alterPartitionReassignments({ timeoutMs: 0, allowReplicationFactorChange: false, topics }, { byHand: false })
    )
  }

  /** Starts as many of the planned moves as the brokers can handle concurrently. */
  async #beginMoves(): Promise<void> {
    const image = this.#image
    const leaderOf = ({ partition: { topicId, partition } }: Move): BrokerId =>
      image.partition(topicId, partition)!.leader
    const waiting = this.#waiting.filter((move) => stillApplies(image, move))
    const now = nextMoves(waiting, this.#ledger.running, leaderOf)
    this.#waiting = waiting.filter((move) => !now.includes(move))
    for (const move of now) {
      const copy = { from: leaderOf(move), to: move.to, bytes: copiedBy(move) }
      this.#ledger.begin(keyOf(move.partition), move.replicas, copy)
      this.#options.logger.info(describe(move), 'moving a replica')
    }
    await this.#reassign(now)
  }

  /** Returns how many partitions got a new preferred leader. */
  async #changeLeaders(planned: readonly LeaderChange[]): Promise<number> {
    const changes = planned.filter((change) => stillApplies(this.#image, change))
    if (changes.length === 0) return 0
    for (const { partition, replicas, from, to } of changes) {
      this.#ledger.begin(keyOf(partition), replicas, { from, to, bytes: 0 })
    }
    const accepted = await this.#reassign(changes)
    for (const { partition } of changes) this.#ledger.end(keyOf(partition))
    const topicPartitions = changes.map(({ partition: { topic, partition } }) => ({ topic, partitions: [partition] }))
    this.#options.logger.info({ partitions: changes.length }, 'changing partition leaders')
    await this.#options.active.run(electLeaders({ electionType: 0, topicPartitions, timeoutMs: 0 }))
    return accepted
  }

  /** Returns how many of the changes the controller has accepted. */
  async #reassign(changes: readonly Pick<Move, 'partition' | 'replicas'>[]): Promise<number> {
    if (changes.length === 0) return 0
    const topics = changes.map(({ partition: { topic, partition }, replicas }) => ({
      name: topic,
      partitions: [{ partitionIndex: partition, replicas }]
    }))
    const request = { timeoutMs: 0, allowReplicationFactorChange: false, topics }
    const result = await this.#options.active.run(alterPartitionReassignments(request, { byHand: false }))
    let accepted = changes.length
    for (const [index, { partition }] of changes.entries()) {
      const outcome = result.ok ? result.response.responses[index]?.partitions[0] : undefined
      if (outcome?.errorCode === ErrorCode.NONE) continue
      accepted--
      this.#ledger.end(keyOf(partition))
      const error =
        outcome === undefined ? 'no response' : (outcome.errorMessage ?? errorInfo(outcome.errorCode ?? 0).name)
      this.#options.logger.warn(
        { topic: partition.topic, partition: partition.partition, error },
        'a replica move was rejected'
      )
    }
    return accepted
  }

  /**
   * Requests the replica sizes from all live brokers. If the last reports are recent enough, it asks only the brokers
   * that have joined since, so that no plan ignores the size of a new broker's disk.
   */
  async #collectReports(ageMaxMs: number): Promise<void> {
    const startMs = this.#options.clock.monotonicMs()
    const isDue = startMs - this.#reportedMs >= ageMaxMs
    if (isDue) this.#reportedMs = startMs
    const brokers = [...this.#image.brokers.values()].filter(
      ({ id, fenced }) => !fenced && (isDue || !this.#asked.has(id))
    )
    if (brokers.length === 0) return
    this.#isStale = true
    // Two reports in quick succession would give a meaningless write rate, so reuse any request that is already
    // pending.
    for (const { id } of brokers) {
      if (this.#pending.has(id)) continue
      this.#pending.set(
        id,
        this.#requestReport(id).finally(() => this.#pending.delete(id))
      )
    }
    await Promise.all(brokers.map(({ id }) => this.#pending.get(id)!))
  }

  async #requestReport(id: BrokerId): Promise<void> {
    const { clock, logDirsOf, logger } = this.#options
    const startMs = clock.monotonicMs()
    try {
      const dirs = await logDirsOf(id)
      const leads = (topic: string, partition: number): boolean =>
        this.#image.topicByName(topic)?.partitions[partition]?.leader === id
      this.#options.active.core.state.loads.note(id, { dirs, nowMs: clock.monotonicMs() }, leads)
      this.#asked.add(id)
    } catch (error) {
      logger.debug({ broker: id, error }, 'A broker did not report its replica sizes')
      // A broker that is still starting rejects the request immediately.
      if (clock.monotonicMs() - startMs >= SLOW_REPORT_MS) this.#asked.add(id)
    }
  }

  async #runInSlices<Result>(work: InSlices<Result>): Promise<Result> {
    const { clock, scheduler } = this.#options
    for (let startMs = clock.monotonicMs(); ;) {
      const step = work.next()
      if (step.done === true) return step.value
      if (clock.monotonicMs() - startMs < SLICE_MS) continue
      await yieldToEventLoop({ scheduler })
      startMs = clock.monotonicMs()
    }
  }
}

const hasLeaving = ({ brokers }: BalanceCluster): boolean => [...brokers].some(({ state }) => state === 'leaving')

const isRequired = ({ reason }: Move): boolean => reason.kind === 'leaving'

/** Finishing a move also shrinks the ISR, but in that case the removed brokers are no longer replicas. */
const hasLostFollower = ({ before, after }: MetadataDelta['partitions'][number]): boolean =>
  before !== undefined && after.isr.length < before.isr.length && after.replicas.length === before.replicas.length

function describe(move: Move): PlannedMove {
  const { from, to, replicas } = move
  const { topic, partition } = move.partition
  return { topic, partition, from, to, replicas, bytes: copiedBy(move), text: explainMove(move) }
}
