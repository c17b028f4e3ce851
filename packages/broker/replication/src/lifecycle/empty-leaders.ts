import { isTiered, type LogManager, type PartitionLog } from '@gregor/log'
import { originOf, type PartitionOrigin } from '@gregor/metadata'
import type { ReplicationContext } from '../context.ts'
import { lastTermEpoch } from '../mirror/terms.ts'
import type { Partition } from '../partition.ts'
import { restartAt } from './restored-logs.ts'

export interface EmptyLeadersPorts {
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
}

/**
 * An empty replica of a tiered partition may be elected after all other replicas were lost. Before it becomes the
 * leader, the replica finds the last record in tiered storage and starts its log after that record. Otherwise, it would
 * hide the tiered records and reuse their offsets.
 */
export class EmptyLeaders {
  readonly #ports: EmptyLeadersPorts
  /** Replicas that are known to be complete because they stayed in the ISR. They need no tiered storage lookup. */
  readonly #complete = new WeakSet<Partition>()
  readonly #lookups = new Map<Partition, Lookup>()
  /** The directories found at startup. If a tiered replica was ever the leader, its directory contains files. */
  #directories: { readonly written: ReadonlySet<string>; readonly unwritten: ReadonlySet<string> } | undefined

  constructor(ports: EmptyLeadersPorts) {
    this.#ports = ports
  }

  metadataChanged(partition: Partition): void {
    const { self, image, tierRemainsOf } = this.#ports.context
    if (tierRemainsOf === undefined) return
    const { isr, leaderEpoch } = partition.metadata
    if (this.#lookups.get(partition)?.leaderEpoch !== leaderEpoch) this.cancel(partition)
    const firstEpoch = originOf(image, partition.topicId)?.epoch ?? 0
    // Electing a leader from outside the ISR always results in an ISR with one member.
    if (!isr.includes(self.brokerId)) this.#complete.delete(partition)
    else if (isr.length > 1 || leaderEpoch === firstEpoch) this.#complete.add(partition)
  }

  /** Decides whether an elected replica can lead now, must wait for `onResponse`, or must prepare its log. */
  nextStep(partition: Partition, log: PartitionLog): 'lead' | 'wait' | (() => Promise<void>) {
    const lookup = this.#lookups.get(partition)
    if (lookup === undefined) {
      if (this.#complete.has(partition) || !this.#isEmpty(partition, log)) return 'lead'
      this.#lookUp(partition, log)
      return 'wait'
    }
    const { next } = lookup
    if (next === undefined) return 'wait'
    this.#lookups.delete(partition)
    this.#complete.add(partition)
    return next
  }

  cancel(partition: Partition): void {
    this.#lookups.get(partition)?.canceled.abort()
    this.#lookups.delete(partition)
  }

  #isEmpty({ topicId, index }: Partition, log: PartitionLog): boolean {
    const { image, tierRemainsOf } = this.#ports.context
    if (tierRemainsOf === undefined || !isTiered(log.config)) return false
    const origin = originOf(image, topicId)
    return log.logEndOffset === log.logStartOffset || log.logEndOffset === origin?.partitions[index]?.endOffset
  }

  #lookUp(partition: Partition, log: PartitionLog): void {
    const { context, onResponse } = this.#ports
    const { leaderEpoch } = partition.metadata
    const lookup: Lookup = { leaderEpoch, canceled: new AbortController(), next: undefined }
    this.#lookups.set(partition, lookup)
    const options = { leaderEpoch, isRequired: !this.#looksIntact(partition, log), signal: lookup.canceled.signal }
    void context.tierRemainsOf!(log, options).then((remains) => {
      if (lookup.canceled.signal.aborted) return
      const hasMore = remains !== undefined && remains.endOffset > log.logEndOffset && !wereCut(remains, log)
      lookup.next = hasMore ? restartAt(log, remains) : 'lead'
      if (hasMore) {
        context.logger.warn(
          { partition: partition.name, logStartOffset: remains.startOffset, logEndOffset: remains.endOffset },
          'The new leader has no records, so its log will resume after the last offset in the bucket. Records that were not uploaded are lost, which may leave transactions incomplete'
        )
      }
      onResponse(partition)
    })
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
    const hasExpired = logEndOffset > (originOf(context.image, topicId)?.partitions[index]?.endOffset ?? 0)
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
