import { LeaderEpoch, NO_BROKER, PartitionEpoch, type BrokerId, isEnoughInSync, type SiteRule } from '@gregor/base'
import { type PartitionImage, type PartitionRecord, sameBrokers } from '@gregor/metadata'

/** The inputs to a partition change that are not part of the partition's own state. */
export interface PartitionRules {
  readonly canLead: (broker: BrokerId) => boolean
  /** The topic's `min.insync.replicas`, capped at its replication factor. */
  readonly minIsr: number
  /** What `min.insync.racks` requires, if anything. */
  readonly sites?: SiteRule | undefined
  /** True if the topic sets `unclean.leader.election.enable`, or if an unclean election was explicitly requested. */
  readonly unclean: boolean
}

export interface PartitionChange {
  /** Defaults to the current replicas. */
  readonly replicas?: readonly BrokerId[]
  /** Defaults to the current ISR. */
  readonly isr?: readonly BrokerId[]
  /** A broker that may be missing acknowledged records. Until it catches up, it is elected only as a last resort. */
  readonly untrusted?: BrokerId | undefined
  /** A broker that has lost its log. The broker cannot become leader until it has caught up. */
  readonly wiped?: BrokerId | undefined
  /** If true, the first replica becomes the leader if possible, even if the partition already has another leader. */
  readonly preferred?: boolean
  /** Start a new leader epoch even if the leader is unchanged, because the leader's view of its followers is stale. */
  readonly newEpoch?: boolean
  /** Start a new partition epoch even if nothing else changes, so that the leader notices a related change. */
  readonly newVersion?: boolean
}

type Membership = Pick<PartitionImage, 'isr' | 'elr' | 'lastKnownElr'>

/**
 * Returns the record that changes a partition, or undefined if nothing changes. Elects a leader if possible. The leader
 * candidates are, in order: the ISR, the eligible leader replicas (KIP-966), the last known leader, and any replica if
 * unclean elections are allowed.
 */
export function changePartition(
  partition: PartitionImage,
  change: PartitionChange,
  rules: PartitionRules
): PartitionRecord | undefined {
  const newEpoch = change.newEpoch === true
  const replicas = change.replicas ?? partition.replicas
  const membership = nextMembership(partition, { ...change, replicas }, rules)
  const { leader, ...elected } = elect({ replicas, leader: partition.leader }, membership, {
    ...rules,
    preferred: change.preferred ?? false
  })
  // Copy field by field. A spread is several times slower, which matters when fencing changes thousands of partitions.
  const record: PartitionRecord = {
    type: 'partition',
    topicId: partition.topicId,
    partition: partition.partition,
    replicas,
    isr: elected.isr,
    elr: elected.elr,
    lastKnownElr: elected.lastKnownElr,
    leader,
    leaderEpoch: LeaderEpoch(partition.leaderEpoch + (leader === partition.leader && !newEpoch ? 0 : 1)),
    partitionEpoch: PartitionEpoch(partition.partitionEpoch + 1)
  }
  return sameState(partition, record) && !newEpoch && change.newVersion !== true ? undefined : record
}

/**
 * The high watermark does not advance while the ISR is below min.insync.replicas or min.insync.racks. Replicas that
 * leave the ISR during that time still have every committed record, so they remain eligible for leadership (KIP-966).
 */
function nextMembership(
  partition: PartitionImage,
  change: PartitionChange & Pick<PartitionImage, 'replicas'>,
  rules: PartitionRules
): Membership {
  const { leader } = partition
  const { replicas } = change
  const trusted = (broker: BrokerId): boolean => broker !== change.untrusted && broker !== change.wiped
  const isr = (change.isr ?? partition.isr).filter(trusted)
  if (isEnoughInSync(isr, rules.minIsr, rules.sites)) return { isr, elr: [], lastKnownElr: [] }
  // Lowering a `min.insync.*` config can make the previous ISR sufficient. In that case, the leader has committed
  // records that the ELR members do not have.
  const eligible = isEnoughInSync(partition.isr, rules.minIsr, rules.sites) ? [] : partition.elr
  const were = replicas.filter((broker) => eligible.includes(broker) || partition.isr.includes(broker))
  const elr = were.filter((broker) => !isr.includes(broker) && trusted(broker))
  const known = partition.lastKnownElr.filter((broker) => broker !== change.wiped && replicas.includes(broker))
  if (isr.length > 0 || elr.length > 0 || known.length > 0) return { isr, elr, lastKnownElr: known }
  // No remaining replica is known to have the complete log, so wait for the last leader.
  const last = replicas.includes(leader) ? leader : were[0]
  return { isr, elr, lastKnownElr: last === undefined || last === change.wiped ? [] : [last] }
}

interface Election extends PartitionRules {
  readonly preferred: boolean
}

function elect(
  { replicas, leader: old }: Pick<PartitionImage, 'replicas' | 'leader'>,
  now: Membership,
  rules: Election
): Membership & { leader: BrokerId } {
  const { isr, elr, lastKnownElr } = now
  const { canLead } = rules
  const first = (candidates: readonly BrokerId[]): BrokerId | undefined =>
    replicas.find((broker) => candidates.includes(broker) && canLead(broker))

  const stays = isr.includes(old) && canLead(old)
  const inSync = stays && !(rules.preferred && first(isr) === replicas[0]) ? old : first(isr)
  if (inSync !== undefined) return { ...now, leader: inSync }
  // An in-sync replica is still alive (it may be shutting down), so no other replica may be elected.
  if (isr.length > 0) return { ...now, leader: NO_BROKER }
  const eligible = first(elr)
  if (eligible !== undefined) return leadAlone(eligible, now, rules)
  const lastKnown = elr.length === 0 ? first(lastKnownElr) : undefined
  if (lastKnown !== undefined) return leadAlone(lastKnown, now, rules)
  const anyone = rules.unclean ? (first(lastKnownElr) ?? first(replicas)) : undefined
  if (anyone !== undefined) return { isr: [anyone], elr: [], lastKnownElr: [], leader: anyone }
  return { ...now, leader: NO_BROKER }
}

function leadAlone(leader: BrokerId, now: Membership, rules: PartitionRules): Membership & { leader: BrokerId } {
  const elr = isEnoughInSync([leader], rules.minIsr, rules.sites) ? [] : now.elr.filter((broker) => broker !== leader)
  return { isr: [leader], elr, lastKnownElr: [], leader }
}

function sameState(left: PartitionImage, right: PartitionRecord): boolean {
  return (
    left.leader === right.leader &&
    sameBrokers(left.replicas, right.replicas) &&
    sameBrokers(left.isr, right.isr) &&
    sameBrokers(left.elr, right.elr) &&
    sameBrokers(left.lastKnownElr, right.lastKnownElr)
  )
}
