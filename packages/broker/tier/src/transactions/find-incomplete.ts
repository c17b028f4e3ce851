import { decodeProducerSnapshot } from '@gregor/log'
import type { LeftOut } from '@gregor/metadata'
import { isTransactional } from '@gregor/protocol'
import type { Bucket } from '../bucket.ts'
import type { Link } from '../core/chain.ts'
import { markerOf } from '../core/markers.ts'
import type { Horizon } from '../core/tails.ts'
import { batchesIn } from '../read/find-time.ts'
import type { Footers } from '../read/footers.ts'
import type { PartitionSurvey } from '../topics/survey-topic.ts'

const READ_BYTES = 4 * 1024 * 1024
/** With LogAppendTime, keys and footers have the leader's time for a marker, which can be behind the coordinator's. */
const SKEW_MS = 60_000

export interface IncompleteSearch {
  readonly bucket: Pick<Bucket, 'get'>
  readonly footers: Footers
  readonly horizon: Horizon
  /** producer.id.expiration.ms: a footer omits the producers that have been silent for this long. */
  readonly expirationMs: number
}

/**
 * Finds each producer's first committed transaction that may be incomplete. The producer's later transactions are left
 * out with it, so that what remains is a state that the application once had.
 */
export async function findIncomplete(survey: PartitionSurvey, search: IncompleteSearch): Promise<LeftOut[]> {
  const { chain, endOffset, cutTransactions } = survey
  const firstOffsets = new Map<number, number>()
  for (const [at, link] of chain.entries()) {
    const stretch = { link, previous: chain[at - 1], firstOffsets }
    if (await mayHaveFirst(stretch, search)) await scan(stretch, search)
  }
  for (const { producerId, firstOffset, isCommitted } of cutTransactions)
    if (isCommitted && !firstOffsets.has(producerId)) firstOffsets.set(producerId, firstOffset)
  return Array.from(firstOffsets, ([producerId, firstOffset]) => [producerId, firstOffset, endOffset])
}

interface Stretch {
  readonly link: Link
  readonly previous: Link | undefined
  /** The first offset to leave out, for the producers that have been found so far. */
  readonly firstOffsets: Map<number, number>
}

/** Uses keys and footers to avoid downloading most objects. */
async function mayHaveFirst(
  { link: { object }, previous, firstOffsets }: Stretch,
  { footers, horizon, expirationMs }: IncompleteSearch
): Promise<boolean> {
  const isWanted = (producerId: number, latestMs: number): boolean =>
    !firstOffsets.has(producerId) && latestMs + SKEW_MS >= horizon.of(producerId)
  if (object.maxTimestampMs + SKEW_MS < horizon.earliestMs) return false
  const mayOmitProducers = object.maxTimestampMs - (previous?.object.maxTimestampMs ?? -Infinity) >= expirationMs
  if (mayOmitProducers && horizon.producers.some((id) => isWanted(id, object.maxTimestampMs))) return true
  return (decodeProducerSnapshot((await footers.load(object)).producerSnapshot) ?? []).some(
    ({ producerId, coordinatorEpoch, transactionStartOffset, lastTimestampMs }) =>
      // While a transaction is open, the producer's last timestamp is the client's and not that of a marker.
      coordinatorEpoch >= 0 &&
      isWanted(producerId, transactionStartOffset < 0 ? lastTimestampMs : object.maxTimestampMs)
  )
}

async function scan({ link, previous, firstOffsets }: Stretch, search: IncompleteSearch): Promise<void> {
  const { bucket, footers, horizon } = search
  const { object } = link
  const before = previous && decodeProducerSnapshot((await footers.load(previous.object)).producerSnapshot)
  const open = new Map<number, number>()
  for (const { producerId, transactionStartOffset } of before ?? [])
    if (transactionStartOffset >= 0) open.set(producerId, transactionStartOffset)
  const read = (position: number, length: number): Promise<Buffer> =>
    bucket.get(object.key, { position, length: Math.min(length, object.recordBytes - position) })
  const opened = { object, footer: await footers.load(object), read }
  for await (const { records, batch } of batchesIn(opened, link, 0, READ_BYTES)) {
    const { producerId, baseOffset, attributes } = batch
    if (!isTransactional(attributes) || firstOffsets.has(producerId)) continue
    const firstOffset = open.get(producerId) ?? baseOffset
    const marker = markerOf(records, batch)
    if (marker === undefined) open.set(producerId, firstOffset)
    else open.delete(producerId)
    if (marker?.isCommit === true && marker.decidedMs >= horizon.of(producerId))
      firstOffsets.set(producerId, firstOffset)
  }
}
