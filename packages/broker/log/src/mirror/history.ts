import { crc32 } from 'node:zlib'
import type { Offset, ProducerId } from '@gregor/base'

/** A period in which one leader appended to the log without removing any records. */
export interface Term {
  /** Term ids increase, and two leaders never use the same id. */
  readonly id: number
  readonly startOffset: Offset
}

/** The position at which a mirror became writable and dropped the state of producers with ambiguous ids. */
interface Promotion {
  /** The first offset at which clients were allowed to write. */
  readonly offset: Offset
  readonly ambiguousProducerIdsEnd: number
  /** True if the source may have acknowledged batches that were never copied. */
  readonly isFailover?: boolean | undefined
}

/** Describes a truncation that removed records because the source cluster no longer has them. */
interface Cut {
  readonly endOffset: Offset
  /** The source cluster's leader epoch in the last removed batch. */
  readonly sourceEpoch: number
  /** The local leader epoch at the time of the truncation. */
  readonly leaderEpoch: number
}

/**
 * A transaction that began before a truncation, and that the source cluster has aborted. The truncation may have
 * removed its commit marker, so the objects that were already in tiered storage may not list it as aborted.
 */
interface CutTransaction {
  readonly producerId: ProducerId
  readonly firstOffset: Offset
  readonly cutOffset: Offset
}

/**
 * The batches of a mirror carry the source's leader epochs, so they do not show which local leader appended them. This
 * history records that information and is stored next to the log. A follower has a copy of its leader's history, which
 * may therefore extend beyond the follower's log end offset.
 */
export interface MirrorHistory {
  readonly terms: readonly Term[]
  /** False once the topic is writable. Later leaders then add no terms, because their epochs are in the batches. */
  readonly isCopying: boolean
  readonly promotions: readonly Promotion[]
  /** The last truncation. It matters only until the log grows again. */
  readonly cut?: Cut | undefined
  readonly cutTransactions?: readonly CutTransaction[] | undefined
}

/** The history of a log that has never been a mirror. */
export const NO_MIRROR_HISTORY: MirrorHistory = { terms: [], isCopying: false, promotions: [] }

/**
 * Returns the offset below which a producer's state may be incomplete. If a producer's last batch is below this offset,
 * its later batches may have been lost in a failover, or may be lost in a future one.
 */
export function lossOffsetOf(history: MirrorHistory | undefined): number {
  if (history === undefined) return 0
  return history.isCopying ? Infinity : (history.promotions.findLast(({ isFailover }) => isFailover)?.offset ?? 0)
}

const VERSION = '0'

/** Three lines: the version, the history as JSON, and a checksum of the JSON. */
export function formatMirrorHistory(history: MirrorHistory): string {
  const json = JSON.stringify(history)
  return `${VERSION}\n${json}\n${crc32(json)}\n`
}

/** Returns undefined if the text is damaged. */
export function parseMirrorHistory(text: string): MirrorHistory | undefined {
  const [version, json = '', checksum] = text.split('\n')
  return version === VERSION && checksum === String(crc32(json)) ? (JSON.parse(json) as MirrorHistory) : undefined
}
