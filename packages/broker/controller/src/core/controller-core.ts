import type { BrokerEpoch, BrokerId } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { MetadataRecord, MetadataStore, QuorumMember } from '@gregor/metadata'
import { scramSecretRecords } from './admin/alter-user-scram-credentials.ts'
import { ReplicaLoads } from './balance/replica-loads.ts'
import { BrokerSessions } from './broker-sessions.ts'
import { Expiry } from './expiry.ts'
import { foundingLevels } from './feature-levels.ts'
import { fence } from './fencing.ts'
import { voidedRecoveryPoints } from './links/link-rules.ts'
import { completeMoves } from './move-partition.ts'
import { MutationQuotas } from './mutation-quotas.ts'
import { lastIndexOf, type Operation, type Outcome } from './outcome.ts'
import { PreferredLeaders } from './preferred-leaders.ts'
import { dropStaleEligible, electMissingLeaders, repairPartitions } from './repair.ts'
import { ReplicaOrder } from './sites/leader-racks.ts'
import { shareDefault } from './sites/site-configs.ts'
import type { ControllerState, OperationContext } from './state.ts'
import { beginTerm } from './tier/tier-changes.ts'
import { trackUnreconciled } from './unreconciled-replicas.ts'

const changesMinimum = (record: MetadataRecord): boolean =>
  record.type === 'config' && record.key.startsWith('min.insync.')

/** A longer gap between ticks means that the process was paused. Heartbeats missed during a pause are ignored. */
const TICK_GAP_MAX_MS = 1_000

/**
 * The decision logic of the active controller. This class has its own metadata image, which runs ahead of the committed
 * metadata, because `proposed` replays an operation's records as soon as they are appended to the log. A new instance
 * is created for each term as leader.
 */
export class ControllerCore {
  readonly state: ControllerState
  readonly mutationQuotas: MutationQuotas
  readonly #preferred: PreferredLeaders
  readonly #expiry = new Expiry()
  readonly #replicaOrder = new ReplicaOrder()
  #lastTickMs: number
  /** Whether a `min.insync.*` config or a broker's rack has changed since `dropStaleEligible` last ran. */
  #eligibleDue = false
  #leadersMissing = false
  /** A config change, an election or a controller failover may allow reassignments to complete. */
  #movesDue = true

  /** Takes ownership of `image`, which must include this term's first entry. `memberFeatures` may change later. */
  constructor(
    image: MetadataStore,
    config: BrokerConfig,
    nowMs: number,
    memberFeatures: ReadonlyMap<BrokerId, string> = new Map()
  ) {
    const sessions = new BrokerSessions()
    for (const broker of image.brokers.values()) if (!broker.fenced) sessions.open(broker.id, broker.epoch, nowMs)
    this.state = { image, sessions, loads: new ReplicaLoads(), config, memberFeatures }
    this.mutationQuotas = new MutationQuotas(image, config.values)
    this.#preferred = new PreferredLeaders(nowMs, config.values)
    this.#lastTickMs = nowMs
  }

  decide<Response>(operation: Operation<Response>, context: OperationContext): Outcome<Response> {
    const outcome = operation(this.state, context)
    // Drop stale eligible replicas now. If this operation raises a `min.insync.*` config again, the next tick could not
    // tell that they are stale.
    const stale = this.#eligibleDue && outcome.records.some(changesMinimum) ? dropStaleEligible(this.state) : []
    const first = [
      ...stale,
      ...voidedRecoveryPoints(this.state, outcome.records),
      ...trackUnreconciled(this.state, outcome.records)
    ]
    return first.length === 0 ? outcome : { ...outcome, records: [...first, ...outcome.records] }
  }

  /** Called when the records of an outcome have been appended to the log at `index`. */
  proposed(index: number, records: readonly MetadataRecord[], nowMs: number): void {
    for (const record of records) {
      if (record.type === 'config') this.#leadersMissing = this.#movesDue = true
      if (changesMinimum(record) || this.#changesRack(record)) this.#eligibleDue = true
      this.#replicaOrder.note(record)
      if (record.type !== 'partition') continue
      const before = this.state.image.partition(record.topicId, record.partition)
      if (before === undefined) continue
      this.#preferred.noteIsr(before, record, nowMs)
      // An election can produce the ISR that a reassignment is waiting for.
      if (before.leader !== record.leader && this.state.image.reassignment(record.topicId, record.partition)) {
        this.#movesDue = true
      }
    }
    this.mutationQuotas.noteChanges(records)
    this.state.image.replay(index, records)
  }

  /**
   * The first operation of a new active controller. In a new cluster, it records the cluster id and the initial
   * features, users and voters. It also completes any changes that the previous controller did not finish.
   */
  activate(
    clusterId: string,
    firstVoters: readonly QuorumMember[] = [],
    firstUsers: readonly MetadataRecord[] = []
  ): Operation<void> {
    return (state, context) => {
      const records = beginTerm(state, context)
      if (state.image.clusterId === undefined) {
        records.push({ type: 'cluster', clusterId }, ...foundingLevels(state, firstVoters), ...firstUsers)
        if (firstUsers.length > 0) records.push(...scramSecretRecords(state, context))
      }
      if (state.image.quorumMembers.size === 0) {
        for (const member of firstVoters) records.push({ type: 'quorumMember', member })
      }
      // Avoid `push(...records)`, because the number of records may exceed the argument limit.
      return { records: [...records, ...repairPartitions(state)], response: undefined }
    }
  }

  /** Performs one task that is due. Call this method repeatedly until it returns no records. */
  tick(): Operation<void> {
    return (state, context) => {
      const { nowMs } = context
      const gapMs = nowMs - this.#lastTickMs
      if (gapMs > TICK_GAP_MAX_MS) state.sessions.shift(gapMs)
      this.#lastTickMs = nowMs
      const silent = this.#silentBroker(nowMs)
      if (silent !== undefined) return this.fenceBroker(silent)(state, context)
      const ofRules = this.#applyRules()
      if (ofRules.length > 0) return { records: ofRules, response: undefined }
      if (this.#leadersMissing) {
        this.#leadersMissing = false
        const records = electMissingLeaders(state)
        if (records.length > 0) return { records, response: undefined }
      }
      if (this.#movesDue) {
        const records = completeMoves(state)
        if (records.length > 0) return { records, response: undefined }
        this.#movesDue = false
      }
      const expired = this.#expiry.due(state, context)
      const records = expired.length > 0 ? expired : this.#preferred.due(state, nowMs)
      return { records, response: undefined }
    }
  }

  /** Fences one incarnation of a broker, unless it is already fenced or replaced. */
  fenceBroker({ id, epoch }: { readonly id: BrokerId; readonly epoch: BrokerEpoch }): Operation<void> {
    return (state, context) => {
      const broker = state.image.brokers.get(id)
      if (broker === undefined || broker.epoch !== epoch || broker.fenced) return { records: [], response: undefined }
      const records = fence(state, broker)
      const session = state.sessions.get(id)
      if (session?.epoch === epoch) session.catchUpIndex = lastIndexOf(records, context)
      return { records, response: undefined }
    }
  }

  #changesRack(record: MetadataRecord): boolean {
    if (record.type !== 'registerBroker') return false
    return this.state.image.brokers.get(record.registration.id)?.rack !== record.registration.rack
  }

  /** Returns the next records that bring the partitions in line with the configs and the racks. */
  #applyRules(): readonly MetadataRecord[] {
    const stale = this.#eligibleDue ? dropStaleEligible(this.state) : []
    this.#eligibleDue = false
    if (stale.length > 0) return stale
    const shared = shareDefault(this.state)
    return 'code' in shared || shared.length === 0 ? this.#replicaOrder.due(this.state) : shared
  }

  #silentBroker(nowMs: number): { readonly id: BrokerId; readonly epoch: BrokerEpoch } | undefined {
    const { image, sessions, config } = this.state
    for (const id of sessions.silentSince(nowMs - config.values['broker.session.timeout.ms'])) {
      const broker = image.brokers.get(id)
      if (broker !== undefined && !broker.fenced && sessions.get(id)?.epoch === broker.epoch) return broker
    }
    return undefined
  }
}
