import { asError, groupBy, NO_BROKER, TopicId } from '@gregor/base'
import type { MetadataImage, PartitionImage } from '@gregor/metadata'
import { type SendRequest, queryCoordinator, epochEnds, recordedSince, type Served } from './query-cluster.ts'
import { type CheckResult, PENDING_METADATA } from './check-result.ts'
import { compareMetadata } from './compare-metadata.ts'
import {
  countEntries,
  type Counts,
  type Entry,
  entryId,
  entryName,
  type Inventory,
  type LogInventory,
  logName,
  NO_OFFSET,
  sumCounts
} from './inventory.ts'

export interface CheckedCluster {
  readonly nodeId: number
  readonly image: MetadataImage
  readonly broker: (id: number) => SendRequest
  /** Returns the broker that FindCoordinator reports for a key. */
  readonly coordinatorOf: (topic: string, key: string) => number
}

interface Finding {
  readonly served: Partial<Counts>
  readonly changed: number
  readonly mismatches: readonly string[]
}

/** A difference is reported only after this many rounds, because a coordinator may expose uncommitted changes. */
const ROUNDS_FOR_MISMATCH = 5

/** The members of a classic group are stored in the group's record. */
const recordIdOf = (entry: Entry): string =>
  entryId(entry.protocol === 'classic' ? { ...entry, kind: 'group', item: '' } : entry)

/**
 * Checks that the cluster serves the data that is in this node's Kafka files. Changes that clients have made since the
 * migration are tolerated.
 */
export class ServedCheck {
  lastProblem: string | undefined
  readonly #inventory: Inventory
  readonly #cluster: CheckedCluster
  readonly #pending: Set<string>
  readonly #failedRounds = new Map<string, number>()
  #found: Omit<CheckResult, 'pending'>

  constructor(inventory: Inventory, cluster: CheckedCluster, saved: CheckResult) {
    this.#inventory = inventory
    this.#cluster = cluster
    this.#pending = new Set(saved.pending)
    this.#found = saved
  }

  get result(): CheckResult {
    return { ...this.#found, pending: [...this.#pending] }
  }

  /**
   * `isOwnCopy` is true if the cluster has just started from this node's copy of the metadata. If it started from
   * another node's copy, this node's copy may be out of date.
   */
  checkMetadata({ isOwnCopy }: { readonly isOwnCopy: boolean }): void {
    if (!this.#pending.has(PENDING_METADATA)) return
    const { served, mismatches } = compareMetadata(this.#inventory, this.#cluster.image)
    const finding = isOwnCopy ? { changed: 0, mismatches } : { changed: mismatches.length, mismatches: [] }
    this.#finish(PENDING_METADATA, { served, ...finding })
  }

  /** Checks each pending log whose leader is reachable. Call this repeatedly until no logs are pending. */
  async checkLogs(): Promise<void> {
    const logs = this.#inventory.logs.filter((log) => this.#pending.has(logName(log)))
    for (const [leader, led] of groupBy(logs, (log) => this.#partitionOf(log)?.leader)) {
      if (leader === NO_BROKER) continue
      // These topics existed when `checkMetadata` ran, so a missing topic must have been deleted since then.
      if (leader === undefined)
        for (const log of led) this.#finish(logName(log), { served: {}, changed: 1, mismatches: [] })
      else await this.#attempt(() => this.#checkAt(leader, led))
    }
  }

  #partitionOf({ topicId, partition }: LogInventory): PartitionImage | undefined {
    return this.#cluster.image.topics.get(TopicId(topicId))?.partitions[partition]
  }

  async #checkAt(leader: number, logs: readonly LogInventory[]): Promise<void> {
    // This node's copy of Kafka's metadata may end with epochs that were never committed.
    const requested = logs.map((log) => ({
      ...log,
      leaderEpoch: Math.min(log.leaderEpoch, this.#partitionOf(log)?.leaderEpoch ?? Infinity)
    }))
    const ends = await epochEnds(this.#cluster.broker(leader), requested)
    for (const log of logs) {
      const name = logName(log)
      const end = ends.get(name)
      if (end === undefined) continue
      await this.#attempt(async () => {
        const finding = await this.#checkLog(log, { leader, end })
        const rounds = (this.#failedRounds.get(name) ?? 0) + 1
        if (finding.mismatches.length === 0 || rounds === ROUNDS_FOR_MISMATCH) this.#finish(name, finding)
        else this.#failedRounds.set(name, rounds)
      })
    }
  }

  async #checkLog(log: LogInventory, { leader, end }: Record<'leader' | 'end', number>): Promise<Finding> {
    // As in Kafka, a new leader may be missing uncommitted records.
    const isOwnLog = log.wasLeader && leader === this.#cluster.nodeId
    const required = isOwnLog ? log.endOffset : log.committedOffset
    if (end < required) {
      const mismatch = `${logName(log)} ends at offset ${required} in Kafka's files, but at ${end} on broker ${leader}`
      return { served: {}, changed: 0, mismatches: [mismatch] }
    }
    const served = await this.#queryCoordinators(log)
    const valueOf = (entry: Entry): string | undefined =>
      served.values.get(entryId(entry)) ?? (entry.kind === 'offset' ? NO_OFFSET : undefined)
    const isServed = (entry: Entry): boolean => [entry.value, ...(entry.pending ?? [])].includes(valueOf(entry)!)
    const different = log.entries.filter((entry) => !isServed(entry))
    let lost = different.filter(
      ({ recordOffset, protocol, owner }) =>
        recordOffset < required && !(protocol === 'classic' && served.rebalancing.has(owner))
    )
    const send = this.#cluster.broker(leader)
    if (lost.length > 0) {
      const changed = await recordedSince(send, log, required)
      lost = lost.filter((entry) => !changed.has(recordIdOf(entry)))
    }
    // If this node was down for a long time, compaction may have removed deleted keys along with their tombstones.
    if (lost.length > 0 && !isOwnLog) {
      const present = await recordedSince(send, log, 0)
      lost = lost.filter((entry) => present.has(recordIdOf(entry)))
    }
    return {
      served: { logEnds: 1, ...countEntries(log.entries.filter(isServed)) },
      changed: different.length - lost.length,
      mismatches: lost.map(
        (entry) =>
          `In ${logName(log)}, Kafka has ${entryName(entry)} (${entry.value}), but Gregor serves ${served.values.get(entryId(entry)) ?? 'nothing'}`
      )
    }
  }

  async #queryCoordinators({ topic, entries }: LogInventory): Promise<Served> {
    const served: Served = { values: new Map(), rebalancing: new Set() }
    for (const [broker, some] of groupBy(entries, ({ owner }) => this.#cluster.coordinatorOf(topic, owner)))
      await queryCoordinator(this.#cluster.broker(broker), some, served)
    return served
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    await work().catch((error: unknown) => (this.lastProblem = asError(error).message))
  }

  #finish(name: string, { served, changed, mismatches }: Finding): void {
    const found = this.#found
    this.#pending.delete(name)
    this.#found = {
      served: sumCounts(found.served, served),
      changed: found.changed + changed,
      mismatches: mismatches.length === 0 ? found.mismatches : [...found.mismatches, ...mismatches]
    }
  }
}
