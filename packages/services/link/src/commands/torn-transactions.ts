import { groupBy, within } from '@gregor/base'
import { KafkaError, partitionText, type TopicPartition } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'
import {
  batchesOf,
  controlRecordTypeOf,
  ControlRecordType,
  isControl,
  isTransactional,
  recordsOf
} from '@gregor/protocol'
import { type CommandContext, problem } from './context.ts'
import { namedMirrors, partitionsOf, type Reports } from './mirrors.ts'
import { type ReadBudget, readBatches } from './read-batches.ts'
import type { AbortedTransaction } from './types.ts'
import { type PartitionProducer, producersOf } from './writers.ts'

/** Only the end of each partition is searched, because the transactions in question were the last to be copied. */
const TAIL_OFFSETS = 10_000
const PRODUCERS_TIMEOUT_MS = 2000
const BUDGET_BYTES = 256 << 20

/** The part of a transaction that is in one partition. */
export interface TransactionPart {
  readonly partition: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly firstMs: number
  lastMs: number
  /** The time at which the producer's previous transaction ended in this partition. */
  readonly previousMarkerMs: number
  marker?: { readonly isCommit: boolean; readonly epoch: number; readonly atMs: number }
}

/**
 * Returns the partitions in which the transaction that `open` belongs to was committed. Since KIP-890, each transaction
 * has its own epoch, and its markers have the next epoch. Older producers keep the same epoch, so their transactions
 * are matched by timestamp.
 */
export function committedIn(open: TransactionPart, parts: readonly TransactionPart[]): string[] {
  const isSame = ({ producerId, producerEpoch, lastMs, marker }: TransactionPart): boolean =>
    producerId === open.producerId &&
    producerEpoch === open.producerEpoch &&
    marker !== undefined &&
    (marker.epoch > producerEpoch ||
      lastMs > open.firstMs ||
      (marker.atMs >= open.firstMs && lastMs > open.previousMarkerMs))
  const others = parts.filter((part) => part.partition !== open.partition && isSame(part))
  return Array.from(groupBy(others, ({ partition }) => partition)).flatMap(([partition, [first]]) =>
    first!.marker!.isCommit ? partition : []
  )
}

/** Returns the producers of the link's partitions, or nothing if no transaction is open. */
export async function transactionalProducers(context: CommandContext, link: string, reports: Reports) {
  if ([...reports.values()].every((report) => report.openTransactions.length === 0)) return []
  const producers = producersOf(context.local, partitionsOf(context, namedMirrors(context, link)))
  return (await within(context.scheduler, PRODUCERS_TIMEOUT_MS, producers)) ?? []
}

interface Evidence {
  /** The reports of the link's read-only mirrors, after the last append. */
  readonly reports: Reports
  /** The result of `transactionalProducers` before the failover. */
  readonly producers: readonly PartitionProducer[]
}

/** Lists the transactions that are open in `partitions`, and looks for their commit markers in the link's topics. */
export async function openTransactions(
  context: CommandContext,
  link: string,
  partitions: readonly TopicPartition[],
  evidence: Evidence
): Promise<{ transactions: AbortedTransaction[]; problems: LinkProblem[] }> {
  const open = partitions
    .map(partitionText)
    .flatMap((partition) => evidence.reports.get(partition)!.openTransactions.map((one) => ({ ...one, partition })))
  if (open.length === 0) return { transactions: [], problems: [] }
  const { parts, isComplete } = await readParts(
    context,
    link,
    evidence,
    new Set(open.map((one) => Number(one.producerId)))
  )
  const transactions = Array.from(groupBy(open, (one) => `${one.producerId} ${one.producerEpoch}`).values(), (same) => {
    const { producerId, producerEpoch } = same[0]!
    const abortedIn = same.map(({ partition }) => partition)
    const committed = parts
      .filter((part) => part.marker === undefined && abortedIn.includes(part.partition))
      .filter((part) => part.producerId === Number(producerId) && part.producerEpoch === producerEpoch)
      .flatMap((part) => committedIn(part, parts))
    return { producerId, producerEpoch, abortedIn, committedIn: [...new Set(committed)].sort() }
  })
  return { transactions, problems: isComplete ? [] : [searchIncomplete] }
}

const searchIncomplete = problem(
  'transactions-not-searched',
  'not all partitions could be searched for the commit markers of the open transactions',
  'Assume that each of these transactions may have been committed in another partition.'
)

async function readParts(
  context: CommandContext,
  link: string,
  { reports, producers: before }: Evidence,
  producerIds: ReadonlySet<number>
) {
  const producers = [...before, ...(await transactionalProducers(context, link, reports))]
  const places = new Set(producers.filter(({ producerId }) => producerIds.has(producerId)).map(partitionText))
  const budget: ReadBudget = { bytes: BUDGET_BYTES }
  const parts: TransactionPart[] = []
  let isComplete = true
  // Topics that became writable earlier are searched up to their promotion points.
  const ends = namedMirrors(context, link).flatMap((mirror) =>
    partitionsOf(context, [mirror]).map((place) => ({
      ...place,
      endOffset:
        reports.get(partitionText(place))?.committedOffset ?? mirror.promotionPoints?.[place.partition]?.offset ?? 0
    }))
  )
  for (const { topic, partition, endOffset } of ends) {
    const name = partitionText({ topic, partition })
    const open = reports.get(name)?.openTransactions ?? []
    if (!places.has(name) && open.length === 0) continue
    const offset = Math.max(0, endOffset - TAIL_OFFSETS)
    const collect = partCollector(name, producerIds, endOffset, parts)
    // An old transaction may have no batch in the tail, so its first batch is read too.
    const ranges = open
      .filter(({ firstOffset }) => firstOffset < offset)
      .map(({ firstOffset }) => [firstOffset, firstOffset + 1] as const)
    try {
      for (const [from, to] of [...ranges, [offset, endOffset] as const])
        await readBatches(context.local, { topic, partition, offset: from }, { endOffset: to, budget }, ({ bytes }) =>
          collect(bytes)
        )
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      isComplete = false
    }
  }
  return { parts, isComplete: isComplete && budget.bytes > 0 }
}

/** Returns a function that adds the transactions in a partition's batches to `parts`. It skips repeated batches. */
export function partCollector(
  partition: string,
  producerIds: ReadonlySet<number>,
  endOffset: number,
  parts: TransactionPart[]
) {
  const latest = new Map<number, TransactionPart>()
  let nextOffset = 0
  return (bytes: Buffer): void => {
    for (const batch of batchesOf(bytes)) {
      const { producerId, producerEpoch, baseOffset, attributes, maxTimestamp } = batch
      if (baseOffset < nextOffset || baseOffset >= endOffset) continue
      nextOffset = batch.lastOffset + 1
      if (!isTransactional(attributes) || !producerIds.has(producerId)) continue
      const last = latest.get(producerId)
      const isOpen = last !== undefined && last.marker === undefined
      if (isControl(attributes)) {
        const [record] = recordsOf(bytes, { at: batch.position, decompressedBytesMax: batch.sizeBytes })
        const isCommit = controlRecordTypeOf(record?.key ?? null) === ControlRecordType.COMMIT
        if (isOpen) last.marker = { isCommit, epoch: producerEpoch, atMs: maxTimestamp }
      } else if (isOpen) last.lastMs = maxTimestamp
      else {
        const times = { firstMs: batch.baseTimestamp, lastMs: maxTimestamp, previousMarkerMs: last?.marker?.atMs ?? -1 }
        const part = { partition, producerId, producerEpoch, ...times }
        latest.set(producerId, part)
        parts.push(part)
      }
    }
  }
}
