import { Offset } from '@gregor/base'
import { isTiered, type LogManager, type PartitionLog } from '@gregor/log'
import type { PartitionOrigin } from '@gregor/metadata'
import { buildEndTransactionBatch, ControlRecordType } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import { nextStanding, type Standing } from '../core/standing.ts'
import { lastTermEpoch } from '../mirror/terms.ts'
import type { Partition } from '../partition.ts'
import type { CutTransaction, TierRemains } from '../requests/cold-records.ts'
import { restartAt } from './restored-logs.ts'

export interface TieredLeadersPorts {
  readonly context: ReplicationContext
  readonly logs: Pick<LogManager, 'found' | 'foundUnwritten'>
  /** Called when tiered storage has responded and the partition can take its role. */
  readonly onResponse: (partition: Partition) => void
}

interface Lookup {
  readonly leaderEpoch: number
  readonly canceled: AbortController
  /** Undefined until tiered storage has responded. */
  next: 'lead' | (() => Promise<void>) | undefined
  cutTransactions: readonly CutTransaction[]
}

/**
 * The elected replica of a tiered partition may lack committed records, after an unclean election or the loss of a disk.
 * Before such a replica leads, it compares its log with tiered storage. If tiered storage is ahead, the log continues
 * from there. Otherwise, the leader would hide tiered records and reuse their offsets, or bring back deleted ones.
 */
export class TieredLeaders {
  readonly #ports: TieredLeadersPorts
  readonly #standings = new WeakMap<Partition, Standing>()
  /** The lookups of the replicas that have been elected but do not lead yet. */
  readonly #lookups = new Map<Partition, Lookup>()
  /** The logs that have led or caught up since they were opened, and have therefore recovered what they could. */
  readonly #recovered = new WeakSet<PartitionLog>()
  /** The directories found at startup. If a tiered replica was ever the leader, its directory contains files. */
  #directories: { readonly written: ReadonlySet<string>; readonly unwritten: ReadonlySet<string> } | undefined

  constructor(ports: TieredLeadersPorts) {
    this.#ports = ports
  }

  metadataChanged(partition: Partition): void {
    const { self, image, tierRemainsOf } = this.#ports.context
    const metadata = tierRemainsOf && image.partition(partition.topicId, partition.index)
    if (metadata === undefined) return
    if (this.#lookups.get(partition)?.leaderEpoch !== metadata.leaderEpoch) this.cancel(partition)
    const replica = { self: self.brokerId, firstEpoch: image.origins.get(partition.topicId)?.epoch ?? 0 }
    this.#standings.set(partition, nextStanding(this.#standings.get(partition), metadata, replica))
    const hasCaughtUp = metadata.isr.length > 1 && metadata.isr.includes(self.brokerId)
    if (hasCaughtUp && partition.log !== undefined) this.#recovered.add(partition.log)
  }

  /** Decides whether an elected replica can lead now, must wait for `onResponse`, or must prepare its log. */
  nextStep(partition: Partition, log: PartitionLog): 'lead' | 'wait' | (() => Promise<void>) {
    const lookup = this.#lookups.get(partition)
    if (lookup === undefined) {
      const need = this.#needOf(partition, log)
      if (need === 'none') return 'lead'
      this.#lookUp(partition, log, need === 'required')
      return 'wait'
    }
    const { next } = lookup
    if (next === undefined) return 'wait'
    lookup.next = 'lead'
    return next
  }

  /**
   * Call this as soon as the replica leads. It writes the lost end markers again. Without them, a follower that has the
   * transactions' records would keep them open, and the producer's next marker would decide their outcome.
   */
  beganLeading(partition: Partition, log: PartitionLog): void {
    const standing = this.#standings.get(partition)
    if (standing === undefined) return
    this.#standings.set(partition, { ...standing, isComplete: true, behindInEpoch: undefined })
    this.#recovered.add(log)
    const { clock, logger } = this.#ports.context
    for (const { producerId, firstOffset, isCommitted } of this.#lookups.get(partition)?.cutTransactions ?? []) {
      const producer = log.activeProducers().find((one) => one.producerId === producerId)
      if (producer?.currentTransactionStartOffset !== firstOffset) continue
      const type = isCommitted ? ControlRecordType.COMMIT : ControlRecordType.ABORT
      const records = buildEndTransactionBatch({ ...producer, type, timestamp: clock.wallMs() })
      const entry = { topicId: partition.topicId, partition: partition.index, records }
      const { ok } = partition.append({ request: { acks: 1, origin: 'coordinator' }, entry, preparedFor: undefined })
      const fields = { partition: partition.name, producerId, firstOffset }
      if (!ok) logger.error(fields, 'Cannot end a transaction whose end marker was lost')
      else if (isCommitted) logger.warn(fields, 'A committed transaction may have lost its last records')
    }
    this.#lookups.delete(partition)
  }

  cancel(partition: Partition): void {
    this.#lookups.get(partition)?.canceled.abort()
    this.#lookups.delete(partition)
  }

  /** A lookup is optional if nothing suggests a loss, because an outage of tiered storage should not block producers. */
  #needOf(partition: Partition, log: PartitionLog): 'none' | 'optional' | 'required' {
    const standing = this.#standings.get(partition)
    if (standing === undefined || !isTiered(log.config)) return 'none'
    const { isComplete, behindInEpoch, metadata } = standing
    const isEmpty = this.#isEmpty(partition, log)
    // A link copies the missing records again.
    if (partition.mirror !== undefined && !isEmpty) return 'none'
    if (log.tier.wasShortened && metadata.isr.length === 1 && !this.#recovered.has(log)) return 'required'
    if (isComplete) return 'none'
    const lastEpoch = Math.max(log.lastEpoch, lastTermEpoch(log.mirror.history))
    if (behindInEpoch !== undefined && lastEpoch <= behindInEpoch) return 'required'
    if (isEmpty) return this.#looksIntact(partition, log) ? 'optional' : 'required'
    // After an unclean election, the partition has no eligible leader replicas.
    return metadata.elr.length > 0 ? 'none' : 'optional'
  }

  #isEmpty({ topicId, index }: Partition, log: PartitionLog): boolean {
    const origin = this.#ports.context.image.origins.get(topicId)
    return log.logEndOffset === log.logStartOffset || log.logEndOffset === origin?.partitions[index]?.endOffset
  }

  #lookUp(partition: Partition, log: PartitionLog, isRequired: boolean): void {
    const { context, onResponse } = this.#ports
    const { leaderEpoch } = partition.metadata
    const lookup: Lookup = { leaderEpoch, canceled: new AbortController(), next: undefined, cutTransactions: [] }
    this.#lookups.set(partition, lookup)
    const { signal } = lookup.canceled
    const isOwnOnly = !isRequired && !this.#isEmpty(partition, log)
    void context.tierRemainsOf!(log, { leaderEpoch, isRequired, isOwnOnly, signal }).then((remains) => {
      if (signal.aborted) return
      lookup.next = 'lead'
      if (remains !== undefined && !wereCut(remains, log)) {
        // The source of a mirror ends its transactions.
        if (partition.mirror === undefined) lookup.cutTransactions = remains.cutTransactions
        lookup.next = this.#catchUp(partition, log, { ...remains, cutTransactions: lookup.cutTransactions })
      }
      onResponse(partition)
    })
  }

  #catchUp(partition: Partition, log: PartitionLog, remains: TierRemains): Lookup['next'] {
    const { deletedBefore, endOffset } = remains
    if (!this.#isAhead(partition, log, remains) && deletedBefore <= log.logEndOffset)
      return deletedBefore > log.logStartOffset ? () => log.setLogStartOffset(Offset(deletedBefore)) : 'lead'
    this.#ports.context.logger.warn(
      { partition: partition.name, localEndOffset: log.logEndOffset, logEndOffset: endOffset },
      'The new leader lacks records that are in the bucket, so its log will resume after the last offset in the bucket. Records that were not uploaded are lost, and their offsets will be reused'
    )
    return restartAt(log, remains, remains.cutTransactions)
  }

  /** Only committed records are uploaded, so a later epoch in tiered storage overrules even a longer log. */
  #isAhead(partition: Partition, log: PartitionLog, { endOffset, epochs }: TierRemains): boolean {
    const [tieredEpoch] = epochs.at(-1) ?? []
    if (tieredEpoch === undefined) return false
    // An upload that arrived after the topic was restored is not part of the topic.
    const restoredEpoch = this.#ports.context.image.origins.get(partition.topicId)?.epoch ?? 0
    if (tieredEpoch < restoredEpoch && log.mirror.history.terms.length === 0) return false
    const ownEpoch = this.#isEmpty(partition, log) ? -1 : log.epochForOffset(Offset(log.logEndOffset - 1))
    return ownEpoch < 0 || ownEpoch === tieredEpoch ? endOffset > log.logEndOffset : tieredEpoch > ownEpoch
  }

  /**
   * Whether the log is probably empty because the partition has no records, rather than because data was lost. If so, a
   * tiered storage outage should not block producers.
   */
  #looksIntact({ name, topicId, index, metadata }: Partition, { lastEpoch, logEndOffset }: PartitionLog): boolean {
    const { context, logs } = this.#ports
    if (lastEpoch >= 0 && lastEpoch >= metadata.leaderEpoch - 2) return true
    this.#directories ??= {
      written: new Set(logs.found.map(({ topic, partition }) => `${topic}-${partition}`)),
      unwritten: new Set(logs.foundUnwritten)
    }
    const { written, unwritten } = this.#directories
    // After an unclean election, the partition has no eligible leader replicas.
    const isCleanElection = (context.image.partition(topicId, index)?.elr.length ?? 0) > 0
    if (!written.has(name)) return isCleanElection && unwritten.has(name)
    const hasExpired = logEndOffset > (context.image.origins.get(topicId)?.partitions[index]?.endOffset ?? 0)
    return isCleanElection || hasExpired || metadata.replicas.length === 1
  }
}

/**
 * When a link truncates a mirror, the removed records stay in the bucket. They must not be mistaken for lost records
 * and restored.
 */
function wereCut({ epochs }: PartitionOrigin, { logEndOffset, mirror: { history } }: PartitionLog): boolean {
  const { terms, isCopying, cut, promotions } = history
  // Records written after a promotion have an epoch at least as high as that of the leader that completed the
  // promotion.
  if (!isCopying)
    return promotions.at(-1)?.offset === logEndOffset && (epochs.at(-1)?.[0] ?? -1) < lastTermEpoch(history)
  // After a truncation, the log may have restarted at the source's log start offset, which begins a new term.
  return cut?.endOffset === logEndOffset || (logEndOffset > 0 && terms.at(-1)?.startOffset === logEndOffset)
}
