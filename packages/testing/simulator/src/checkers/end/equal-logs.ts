import { Offset } from '@gregor/base'
import { isCompacted, type PartitionLog } from '@gregor/log'
import type { PartitionImage } from '@gregor/metadata'
import {
  type AbortedTransaction,
  attributesOf,
  baseOffsetOf,
  batchBytesOf,
  hasDeleteHorizon,
  hasWholeBatch,
  lastOffsetOf,
  leaderEpochOf,
  recordCountOf
} from '@gregor/protocol'
import { type Checker, type ObservedCluster, Violation } from '../../types.ts'
import { nameOf } from '../partitions/history.ts'
import { abortedBatchesOf, type ReadRecords, tableOf } from './committed-view.ts'
import { eventually } from './eventually.ts'

const READ_BYTES = 1 << 20

interface ReadLog extends ReadRecords {
  readonly id: number
  readonly log: PartitionLog
}

/**
 * P10: after all faults have ended, a partition's replicas have identical bytes in their common offset range. P19: they
 * also agree on which batches are aborted and, if they are compacted, on the value of each key.
 */
export class EqualLogs implements Checker {
  readonly #cluster: ObservedCluster

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  async atEnd(): Promise<void> {
    const image = this.#cluster.nodes.find(({ running }) => running !== undefined)?.running?.controller.image
    for (const { partitions } of image?.topics.values() ?? []) {
      for (const partition of partitions) await eventually(this.#cluster, () => this.#compare(partition))
    }
  }

  async #compare(partition: PartitionImage): Promise<void> {
    const name = nameOf(partition)
    const logs = partition.replicas.flatMap((id) => {
      const log = this.#cluster.node(id).running?.logs.get(partition.topicId, partition.partition)
      return log === undefined ? [] : { id, log }
    })
    const start = Math.max(...logs.map(({ log }) => log.localStartOffset))
    let first: ReadLog | undefined
    for (const { id, log } of logs) {
      const copy = { id, log, ...(await readAll(log, start)) }
      if (first === undefined) first = copy
      else if (isCompacted(log.config)) compareShared(name, first, copy)
      else compareBytes(name, first, copy)
      if (copy !== first) compareViews(name, first, copy)
    }
  }
}

async function readAll(log: PartitionLog, start: number): Promise<ReadRecords> {
  const parts: Buffer[] = []
  const aborted = new Map<number, AbortedTransaction>()
  const options = { maxBytes: READ_BYTES, upTo: log.logEndOffset, minOneBatch: true, withAborted: true }
  for (let from = Offset(start); from < options.upTo;) {
    const read = await log.read(from, options)
    for (const transaction of read.aborted ?? []) aborted.set(transaction.lastOffset, transaction)
    parts.push(Buffer.from(read.records))
    if (read.nextOffset <= from) break
    from = read.nextOffset
  }
  return { records: Buffer.concat(parts), aborted: [...aborted.values()] }
}

function compareViews(name: string, left: ReadLog, right: ReadLog): void {
  const viewOf = isCompacted(left.log.config) ? tableOf : abortedBatchesOf
  const [ours, theirs] = [new Set(viewOf(left)), new Set(viewOf(right))]
  const only = [...ours, ...theirs].find((fact) => ours.has(fact) !== theirs.has(fact))
  if (only === undefined) return
  const [has, lacks] = ours.has(only) ? [left, right] : [right, left]
  throw new Violation('P19', `${name}: node ${has.id} has ${only}, but node ${lacks.id} does not`)
}

function compareBytes(name: string, left: ReadLog, right: ReadLog): void {
  compareEnds(name, left, right)
  if (left.records.equals(right.records)) return
  const at = firstDifference(left.records, right.records)
  const what = `${describeBatch(left.records, at)} on node ${left.id}, ${describeBatch(right.records, at)} on node ${right.id}`
  throw new Violation('P10', `${name}: replicas differ at byte ${at}: ${what}`)
}

/** Brokers compact their logs independently, so compare only the batches that are still complete on both replicas. */
function compareShared(name: string, left: ReadLog, right: ReadLog): void {
  compareEnds(name, left, right)
  const batches = new Map(Array.from(batchesIn(left.records), (batch) => [identityOf(batch), batch]))
  for (const batch of batchesIn(right.records)) {
    const other = batches.get(identityOf(batch))
    if (other === undefined || other.equals(batch) || hasHorizon(other) || hasHorizon(batch)) continue
    const where = `at offset ${baseOffsetOf(batch)} of epoch ${leaderEpochOf(batch)}`
    throw new Violation('P10', `${name}: nodes ${left.id} and ${right.id} have different batches ${where}`)
  }
}

/** Each broker uses its own clock to set the delete horizon of a transaction marker. */
const hasHorizon = (batch: Buffer): boolean => hasDeleteHorizon(attributesOf(batch))

function compareEnds(name: string, left: ReadLog, right: ReadLog): void {
  for (const position of ['logEndOffset', 'highWatermark'] as const) {
    if (left.log[position] === right.log[position]) continue
    const values = `${left.log[position]} on node ${left.id}, ${right.log[position]} on node ${right.id}`
    throw new Violation('P10', `${name}: ${position} is ${values}`)
  }
}

function identityOf(batch: Buffer): string {
  return `${baseOffsetOf(batch)} ${lastOffsetOf(batch)} ${leaderEpochOf(batch)} ${recordCountOf(batch)}`
}

function firstDifference(left: Buffer, right: Buffer): number {
  const end = Math.min(left.length, right.length)
  for (let at = 0; at < end; at++) if (left[at] !== right[at]) return at
  return end
}

function describeBatch(records: Buffer, at: number): string {
  for (let start = 0; hasWholeBatch(records, start); start += batchBytesOf(records, start)) {
    if (at >= start + batchBytesOf(records, start)) continue
    const offsets = `${baseOffsetOf(records, start)} to ${lastOffsetOf(records, start)}`
    return `batch ${offsets} of epoch ${leaderEpochOf(records, start)}`
  }
  return 'the end'
}

function* batchesIn(records: Buffer): Generator<Buffer> {
  for (let at = 0; hasWholeBatch(records, at); at += batchBytesOf(records, at)) {
    yield records.subarray(at, at + batchBytesOf(records, at))
  }
}
