import { Offset } from '@gregor/base'
import type { ActiveProducer } from '@gregor/log'
import { batchesOf } from '@gregor/protocol'
import { markerOf } from '../core/markers.ts'
import type { Commits, OpenTransaction, Tail } from '../core/tails.ts'
import type { Leadership } from '../tiered-partition.ts'

const READ_BYTES = 1024 * 1024
/** The default of transaction.max.timeout.ms. It limits the age of a transaction that no leader has seen begin. */
const TRANSACTION_MS_MAX = 15 * 60_000

export const isTransactionalProducer = ({ coordinatorEpoch, currentTransactionStartOffset }: ActiveProducer): boolean =>
  coordinatorEpoch >= 0 || currentTransactionStartOffset >= 0

/** Follows the transactions in the tail of a partition that this broker leads. It reads each record at most once. */
export class TailReader {
  readonly #leadership: Leadership
  #tail: Tail | undefined
  #nextOffset: number

  /** `earlier` is the report of a previous leader. */
  constructor(leadership: Leadership, earlier: Tail | undefined) {
    this.#leadership = leadership
    this.#tail = earlier
    this.#nextOffset = Math.min(earlier?.checkedOffset ?? 0, leadership.log.highWatermark)
  }

  get hasCommits(): boolean {
    return (this.#tail?.commits.length ?? 0) > 0
  }

  async read(tierEndOffset: number, { nodeId, atMs }: Pick<Tail, 'nodeId' | 'atMs'>): Promise<Tail> {
    const { log, leaderEpoch } = this.#leadership
    const { logEndOffset, highWatermark: checkedOffset, identity } = log
    const before = this.#tail
    const producers = log.activeProducers().filter(isTransactionalProducer)
    const open = producers
      .filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0)
      .map(({ producerId, currentTransactionStartOffset: firstOffset }): OpenTransaction => {
        const known = before?.open.find((one) => one[0] === producerId && one[2] === firstOffset)
        return known ?? [producerId, before?.atMs ?? atMs - TRANSACTION_MS_MAX, firstOffset]
      })
    const tailOffset = Math.max(tierEndOffset, log.localStartOffset)
    const commits = (before?.commits ?? []).filter(([, , lastOffset]) => lastOffset >= tailOffset)
    // If no leader has followed the tail lately, it may have commits of producers that the log has forgotten.
    const isUnknown = (before?.atMs ?? -Infinity) < atMs - TRANSACTION_MS_MAX
    if (producers.length > 0 || isUnknown)
      await this.#addCommits(commits, Math.max(tailOffset, this.#nextOffset), logEndOffset)
    this.#nextOffset = logEndOffset
    const { topicId, partition } = identity
    this.#tail = { topicId, partition, nodeId, leaderEpoch, atMs, checkedOffset, commits, open }
    return this.#tail
  }

  /** A producer gets one entry per segment, because that is the unit in which the tail shrinks. */
  async #addCommits(commits: Commits[], fromOffset: number, upTo: Offset): Promise<void> {
    const { log } = this.#leadership
    if (fromOffset >= upTo) return
    const segments = await log.tier.segments()
    const lastOf = new Map(commits.map(([producerId], at) => [producerId, at]))
    for (let offset = fromOffset; offset < upTo;) {
      const { records, nextOffset } = await log.read(Offset(offset), { maxBytes: READ_BYTES, upTo, minOneBatch: true })
      for (const batch of batchesOf(records)) {
        const marker = markerOf(records, batch)
        if (marker?.isCommit !== true) continue
        const { producerId, baseOffset } = batch
        const segmentOffset = segments.findLast((one) => one.baseOffset <= baseOffset)?.baseOffset ?? 0
        const at = lastOf.get(producerId) ?? -1
        const [, sinceMs = Infinity, lastOffset = -1, isDecisionTime = false] = commits[at] ?? []
        const own: Commits = [producerId, marker.atMs, baseOffset, marker.isDecisionTime]
        if (lastOffset < segmentOffset) lastOf.set(producerId, commits.push(own) - 1)
        else if (marker.atMs < sinceMs)
          commits[at] = [producerId, marker.atMs, Math.max(lastOffset, baseOffset), marker.isDecisionTime]
        else commits[at] = [producerId, sinceMs, Math.max(lastOffset, baseOffset), isDecisionTime]
      }
      offset = Math.max(nextOffset, offset + 1)
    }
  }
}
