import { Offset } from '@gregor/base'
import { isCompacted } from '@gregor/log'
import {
  attributesOf,
  baseOffsetOf,
  batchBytesOf,
  crcOf,
  hasWholeBatch,
  isControl,
  isTransactional,
  lastOffsetOf,
  leaderEpochOf,
  producerIdOf
} from '@gregor/protocol'
import type { BatchIdentity } from './batch-identity.ts'
import type { Batch, HostedLog, LogPosition } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * Checks the BatchIdentity rules by tracking batches as each replica appends, truncates and commits them. Compacted
 * topics are excluded, because a follower may receive different batches than the leader originally had.
 */
export class BatchFollower implements PartitionRule {
  readonly #identity: BatchIdentity

  constructor(identity: BatchIdentity) {
    this.#identity = identity
  }

  opened(hosted: HostedLog): void {
    const { copy, log } = hosted
    if (isCompacted(log.config)) copy.batches = undefined
    // Data that is lost in a crash does not count as truncated. Other rules check which data a crash may destroy.
    cut(hosted)
    if (endOf(hosted) !== hosted.logEnd) copy.batches = undefined
    this.#commit(hosted, 0)
  }

  moved(hosted: HostedLog, before: LogPosition): void {
    if (hosted.copy.batches === undefined) return
    if (hosted.logEnd < before.logEnd) for (const batch of cut(hosted)) this.#identity.truncated(hosted, batch)
    if (hosted.logEnd > before.logEnd) this.#append(hosted, before.logEnd)
    if (hosted.highWatermark > before.highWatermark) this.#commit(hosted, before.highWatermark)
  }

  #append(hosted: HostedLog, from: number): void {
    const { copy, log, logEnd, localStart } = hosted
    // The log was fully truncated, and now starts beyond its previous end offset.
    if (localStart > from) copy.batches = tieredBatches(hosted)
    const start = Offset(Math.max(from, localStart))
    if (start >= logEnd) return
    const read = log.readCached(start, { maxBytes: Number.MAX_SAFE_INTEGER, upTo: Offset(logEnd), minOneBatch: true })
    if (read === undefined || read.nextOffset !== logEnd) {
      copy.batches = undefined
      return
    }
    for (const batch of batchesIn(read.records)) {
      this.#identity.appended(hosted, batch)
      copy.batches?.push(batch)
    }
  }

  #commit(hosted: HostedLog, from: number): void {
    const { copy, highWatermark, leaderEpoch, logStart } = hosted
    const { batches } = copy
    if (batches === undefined) return
    for (let index = batches.length - 1; index >= 0; index--) {
      const batch = batches[index]!
      if (batch.lastOffset >= highWatermark) continue
      // A log that was reset to a new offset has nothing below its start offset, regardless of what it contained
      // before.
      if (batch.lastOffset < Math.max(from, logStart)) return
      if (leaderEpoch < 0) this.#identity.believed(hosted, batch)
      else this.#identity.committed(hosted, batch)
    }
  }
}

/** Returns the batches that exist only in tiered storage. A replica must still track the transactions in them. */
function tieredBatches({ history, logStart, localStart }: HostedLog): Batch[] {
  return [...history.uploaded.values()]
    .filter(({ lastOffset }) => lastOffset >= logStart && lastOffset < localStart)
    .sort((left, right) => left.baseOffset - right.baseOffset)
}

/** Removes and returns the batches that are no longer in the log. */
function cut({ copy, logEnd }: HostedLog): readonly Batch[] {
  const { batches } = copy
  if (batches === undefined) return []
  const kept = batches.findLastIndex(({ lastOffset }) => lastOffset < logEnd) + 1
  return batches.splice(kept)
}

function endOf({ copy: { batches }, logStart }: HostedLog): number {
  const last = batches?.at(-1)
  return last === undefined ? logStart : last.lastOffset + 1
}

export function* batchesIn(records: Buffer): Generator<Batch> {
  for (let at = 0; hasWholeBatch(records, at); at += batchBytesOf(records, at)) {
    yield {
      baseOffset: baseOffsetOf(records, at),
      lastOffset: lastOffsetOf(records, at),
      epoch: leaderEpochOf(records, at),
      crc: crcOf(records, at),
      transaction: transactionIn(records, at)
    }
  }
}

function transactionIn(records: Buffer, at: number): Batch['transaction'] {
  const attributes = attributesOf(records, at)
  if (!isTransactional(attributes)) return undefined
  return { producerId: producerIdOf(records, at), ends: isControl(attributes) }
}
