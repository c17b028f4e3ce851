import { decodeProducerSnapshot } from '@gregor/log'
import { isTransactional } from '@gregor/protocol'
import type { Bucket } from '@gregor/s3'
import type { Commit } from '../core/boundary.ts'
import type { Link } from '../core/chain.ts'
import type { Producers } from '../core/cut-transactions.ts'
import { markerOf } from '../core/markers.ts'
import type { Horizon } from '../core/tails.ts'
import { batchesIn } from '../read/find-time.ts'
import type { Footers } from '../read/footers.ts'

const READ_BYTES = 4 * 1024 * 1024
/** With LogAppendTime, keys have the leader's time for a marker, which can be behind the coordinator's. */
const KEY_SKEW_MS = 60_000
/** A clock that is set back can give a later transaction an earlier time, so a search continues past the horizon. */
const OVERRUN_MS = 60 * 60_000

export interface CommitSource {
  readonly bucket: Pick<Bucket, 'get'>
  readonly footers: Footers
  /** producer.id.expiration.ms: a footer omits the producers that have been silent for this long. */
  readonly expirationMs: number
  readonly nowMs: number
  /** The most by which the clocks of two brokers are known to have differed. */
  readonly skewMs: number
}

export interface CommitSearch extends CommitSource {
  readonly horizon: Horizon
  /** How far before a producer's horizon the search begins. */
  readonly beforeMs: number
  readonly isWanted: (producerId: number) => boolean
}

/**
 * Returns each producer's commits in a partition, from `beforeMs` before its horizon up to the first one that reaches
 * the horizon, and any later ones whose time went back below the horizon.
 */
export async function readCommits(chain: readonly Link[], search: CommitSearch): Promise<Map<number, Commit[]>> {
  const { horizon, beforeMs, isWanted } = search
  const found = new Map<number, Commit[]>()
  const passedMs = new Map<number, number>()
  for (const at of chain.keys()) {
    if (!(await mayHaveCommits({ chain, at, passedMs }, search))) continue
    for await (const { producerId, commit } of markersIn(chain, at, search)) {
      if (commit === undefined || !isWanted(producerId)) continue
      const horizonMs = horizon.of(producerId)
      const own = found.get(producerId) ?? []
      const reachedMs = Math.max(own.at(-1)?.reachedMs ?? -Infinity, commit.atMs)
      if (reachedMs < horizonMs - beforeMs) continue
      if (!passedMs.has(producerId) || commit.atMs < horizonMs) own.push({ ...commit, reachedMs })
      if (reachedMs >= horizonMs) passedMs.set(producerId, commit.atMs)
      found.set(producerId, own)
    }
  }
  return found
}

interface Stretch {
  readonly chain: readonly Link[]
  readonly at: number
  /** The time of the last commit that was read, for the producers that have reached their horizon. */
  readonly passedMs: ReadonlyMap<number, number>
}

/** Uses keys and footers to avoid downloading most objects. */
async function mayHaveCommits({ chain, at, passedMs }: Stretch, search: CommitSearch): Promise<boolean> {
  const { footers, horizon, beforeMs, isWanted, expirationMs, nowMs, skewMs } = search
  const reachMs = chain[at]!.object.maxTimestampMs + KEY_SKEW_MS + skewMs + beforeMs
  if (passedMs.size === 0 && reachMs < horizon.earliestMs) return false
  const isSought = (producerId: number, lastMs = Infinity): boolean => {
    const passed = passedMs.get(producerId)
    if (passed === undefined) return isWanted(producerId) && reachMs >= horizon.of(producerId)
    return Math.min(passed, lastMs) < horizon.of(producerId) + OVERRUN_MS
  }
  // A segment can be closed long after its last record, but not after the next one has begun.
  const spanMs = (chain[at + 1]?.object.maxTimestampMs ?? nowMs) - (chain[at - 1]?.object.maxTimestampMs ?? -Infinity)
  if (spanMs >= expirationMs && (reachMs >= horizon.allMs || horizon.producers.some((id) => isSought(id)))) return true
  const before = new Map((await producersAfter(chain[at - 1], footers)).map((one) => [one.producerId, one]))
  return (await producersAfter(chain[at], footers)).some(({ producerId, coordinatorEpoch, ...now }) => {
    const { lastTimestampMs, transactionStartOffset } = before.get(producerId) ?? {}
    const wasIdle = now.lastTimestampMs === lastTimestampMs && now.transactionStartOffset === transactionStartOffset
    // While a transaction is open, the producer's last timestamp is the client's and not that of a marker.
    const lastMs = now.transactionStartOffset < 0 ? now.lastTimestampMs : undefined
    return coordinatorEpoch >= 0 && !wasIdle && isSought(producerId, lastMs)
  })
}

export async function producersAfter(link: Link | undefined, footers: Footers): Promise<Producers> {
  return (link && decodeProducerSnapshot((await footers.load(link.object)).producerSnapshot)) ?? []
}

/** Downloads an object and yields its markers. `commit` is set if the marker commits records of this partition. */
export async function* markersIn(chain: readonly Link[], at: number, { bucket, footers, skewMs }: CommitSource) {
  const link = chain[at]!
  const { object } = link
  const open = new Map<number, { firstOffset: number; recordMs: number; producerEpoch: number }>()
  const endedMs = new Map<number, number>()
  for (const { producerId, producerEpoch, ...last } of await producersAfter(chain[at - 1], footers)) {
    const { transactionStartOffset: firstOffset, lastTimestampMs } = last
    if (firstOffset >= 0) open.set(producerId, { firstOffset, recordMs: lastTimestampMs, producerEpoch })
    else endedMs.set(producerId, lastTimestampMs)
  }
  const read = (position: number, length: number): Promise<Buffer> =>
    bucket.get(object.key, { position, length: Math.min(length, object.recordBytes - position) })
  const opened = { object, footer: await footers.load(object), read }
  for await (const { records, batch } of batchesIn(opened, link, 0, READ_BYTES)) {
    const { producerId, producerEpoch, baseOffset, maxTimestamp: recordMs } = batch
    if (!isTransactional(batch.attributes)) continue
    const part = open.get(producerId)
    const marker = markerOf(records, batch)
    if (marker === undefined) {
      open.set(producerId, { firstOffset: part?.firstOffset ?? baseOffset, recordMs, producerEpoch })
      continue
    }
    const { atMs, isCommit, isDecisionTime } = marker
    // The decision came after the producer's previous marker, and after its records unless they claim to be newer.
    const writtenMs = part !== undefined && part.recordMs <= atMs ? part.recordMs : -Infinity
    const begunMs = Math.max(writtenMs, (endedMs.get(producerId) ?? -Infinity) + 1) - skewMs
    const commit = part && {
      firstOffset: part.firstOffset,
      atMs,
      earliestMs: isDecisionTime ? atMs : Math.min(atMs, begunMs),
      isDecisionTime,
      producerEpoch,
      ownsEpoch: producerEpoch > part.producerEpoch
    }
    open.delete(producerId)
    endedMs.set(producerId, atMs)
    yield { producerId, atMs, commit: isCommit ? commit : undefined }
  }
}
