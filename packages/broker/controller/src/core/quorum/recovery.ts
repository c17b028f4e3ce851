import { type BrokerId, LeaderEpoch, NO_BROKER, PartitionEpoch } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import {
  decodeMetadataBatch,
  encodeMetadataBatch,
  kinds,
  type MetadataRecord,
  MetadataStore,
  type PartitionImage,
  partitionRecord,
  type QuorumMember,
  recoveryRecords
} from '@gregor/metadata'
import { type Entry, type Snapshot, votersOnly } from 'raft-ts'
import { highestEpochOf } from '../links/mirror-states.ts'
import { topicRules } from '../topic-rules.ts'
import type { LogPosition } from './bootstrap.ts'
import { TERMS_SKIPPED_BY_RECOVERY } from './lost-quorum.ts'

export interface MetadataCopy extends LogPosition {
  readonly nodeId: BrokerId
  readonly image: MetadataStore
}

/**
 * The lost voters may have assigned numbers that do not appear in any surviving copy, so a recovery advances each
 * counter by a large amount. Epochs have 31 bits, which is enough for hundreds of recoveries.
 */
const skipped = {
  epochs: 1_000_000,
  terms: TERMS_SKIPPED_BY_RECOVERY,
  entries: 1_000_000_000,
  producerIds: 1_000_000_000
}
/** A recovery sets the term to the number of seconds since 2020, which fits in DescribeQuorum's 31-bit field. */
const termZeroMs = Date.UTC(2020, 0)
/** A clock that is far ahead must not use up the leader epochs. */
const CLOCK_EPOCH_MAX = 1_500_000_000

/** Replays an entire log, even beyond its commit index, since the lost voters may have committed more entries. */
export function replayLog(nodeId: BrokerId, snapshot: Snapshot | undefined, entries: readonly Entry[]): MetadataCopy {
  const image = new MetadataStore()
  if (snapshot !== undefined) image.restore(snapshot.index, decodeMetadataBatch(snapshot.data))
  let term = snapshot?.term ?? 0
  for (const entry of entries) {
    if (entry.index <= image.appliedIndex) continue
    image.replay(entry.index, entry.kind === 'normal' ? decodeMetadataBatch(entry.data) : [])
    term = entry.term
  }
  return { nodeId, image, term, index: image.appliedIndex }
}

/** Compares two logs by Raft's up-to-date rule (§5.4.1). */
export function isNewer(one: LogPosition, other: LogPosition): boolean {
  return one.term === other.term ? one.index > other.index : one.term > other.term
}

/** A partition for which no surviving broker is known to have all of the acknowledged records. */
export interface PartitionAtRisk {
  readonly topic: string
  readonly partition: number
  /**
   * The brokers that have all records but did not respond. The partition stays offline until one of them comes back.
   * The wait also ends if a broker comes back with an empty disk.
   */
  readonly waitsFor: readonly BrokerId[]
  /** The surviving brokers whose replicas were out of sync. Empty if no surviving broker has a replica. */
  readonly outOfSyncOn: readonly BrokerId[]
}

/** The state of the nodes' disks. A node that did not respond is in neither set. */
export interface Disks {
  readonly surviving: ReadonlySet<BrokerId>
  readonly empty: ReadonlySet<BrokerId>
}

const eligibleOf = ({ isr, elr }: PartitionImage): BrokerId[] => [...isr, ...elr]

export function partitionsAtRisk(image: MetadataStore, { surviving, empty }: Disks): PartitionAtRisk[] {
  return [...image.topics.values()].flatMap(({ name: topic, partitions }) =>
    partitions.flatMap((state) => {
      const eligible = eligibleOf(state)
      const complete = eligible.length > 0 ? eligible : state.lastKnownElr
      if (complete.some((id) => surviving.has(id))) return []
      const waitsFor = complete.filter((id) => !empty.has(id))
      return [
        { topic, partition: state.partition, waitsFor, outOfSyncOn: state.replicas.filter((id) => surviving.has(id)) }
      ]
    })
  )
}

/**
 * Returns a snapshot in which `self` is the only voter. The snapshot has a higher term and index than any earlier log,
 * so Raft replaces the logs of the other members, including members that are currently down. Those members stop voting
 * as soon as they learn the term. The current time sets a lower bound for the term and the index. This ensures that the
 * later recovery wins if two recoveries start from different copies.
 *
 * The other members become learners. Former voters are still marked as voters in their records, so they become voters
 * again once they have caught up.
 */
export function recoveredSnapshot(
  copy: MetadataCopy,
  options: {
    readonly self: QuorumMember
    readonly disks: Disks
    readonly config: BrokerConfig
    readonly wallMs: number
  }
): Snapshot {
  const { self, disks, config, wallMs } = options
  const index = Math.max(copy.index + skipped.entries, Math.floor(wallMs))
  const seconds = Math.floor((wallMs - termZeroMs) / 1000)
  const term = Math.max(copy.term + skipped.terms, seconds)
  const leaderEpoch = resumingEpoch(copy.image, seconds)
  const image = copy.image.clone()
  const records: MetadataRecord[] = [
    ...recoveryRecords(image, index, leaderEpoch),
    { type: 'quorumMember', member: { ...self, voter: true } },
    { type: 'producerIds', nextProducerId: image.nextProducerId + skipped.producerIds }
  ]
  for (const broker of image.brokers.values()) {
    records.push({ type: 'registerBroker', registration: { ...broker, fenced: true, inControlledShutdown: false } })
    const found = (['surviving', 'empty'] as const).find((state) => disks[state].has(broker.id))
    if (found !== undefined) records.push(kinds.recoveredDisks.record(`${broker.id}`, found))
  }
  const rules = topicRules(image, config)
  for (const { id, name, partitions } of image.topics.values()) {
    // If unclean elections are allowed, any replica can become leader, so no last-resort candidates are needed.
    const lastResort = rules(name).unclean ? new Set<BrokerId>() : disks.surviving
    for (const partition of partitions) {
      const known = image.unreconciled.get(id, partition.partition) ?? []
      records.push(
        partitionRecord({ ...withoutLeader(partition, lastResort), leaderEpoch }),
        kinds.unreconciled.record(id, partition.partition, [...new Set([...known, ...partition.replicas])])
      )
    }
  }
  image.replay(index, records)
  const learners = [...image.quorumMembers.keys()].filter((id) => id !== self.nodeId).toSorted((a, b) => a - b)
  const confState = { ...votersOnly([self.nodeId]), learners }
  return { index, term, confState, data: encodeMetadataBatch(image.toRecords()) }
}

/**
 * Replicas find where their logs diverge by comparing epochs, so no other history may have used this epoch. The clock
 * separates two recoveries that start from the same metadata.
 */
function resumingEpoch(image: MetadataStore, seconds: number): LeaderEpoch {
  const highest = [...image.topics.values()].reduce((most, topic) => Math.max(most, highestEpochOf(topic)), 0)
  return LeaderEpoch(Math.max(highest + skipped.epochs, Math.min(seconds, CLOCK_EPOCH_MAX)))
}

/**
 * Returns the state of a partition after all brokers have been fenced. The leader is elected after `compareReplicas`
 * has run. An out-of-sync replica in `lastResort` can become leader only after all eligible replicas have registered
 * with empty disks.
 */
function withoutLeader(partition: PartitionImage, lastResort: ReadonlySet<BrokerId>): PartitionImage {
  const { replicas, partitionEpoch } = partition
  const elr = eligibleOf(partition)
  const needsLastResort = elr.length > 0 && !elr.some((id) => lastResort.has(id))
  return {
    ...partition,
    leader: NO_BROKER,
    isr: [],
    elr: replicas.filter((id) => elr.includes(id)),
    lastKnownElr: needsLastResort ? replicas.filter((id) => lastResort.has(id)) : partition.lastKnownElr,
    partitionEpoch: PartitionEpoch(partitionEpoch + skipped.epochs)
  }
}
