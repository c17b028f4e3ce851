import type { Clock } from '@gregor/base'
import { type Producer, unlessFailed } from '@gregor/client'
import { offsetRecord, type StateRecord, topicRecord } from '../stored-offsets.ts'
import type { BatchQueue, EncodedBatch } from './batch-queue.ts'
import type { OpenReads } from './read-marks.ts'
import type { StaleKeys } from './stale-keys/stale-keys.ts'

/** Under load, a transaction is committed once it has been open this long. */
const TRANSACTION_MS = 100
/** A transaction is also committed if the source has been quiet for this long. */
const QUIET_MS = 5
/** This limits the memory for records that the brokers have not acknowledged yet. */
const TRANSACTION_BYTES_MAX = 8 << 20

export interface TransactionPorts {
  readonly producer: Pick<
    Producer,
    'beginTransaction' | 'append' | 'ready' | 'flush' | 'commitTransaction' | 'abortTransaction'
  >
  readonly clock: Clock
  readonly stateTopic: string
  /** The topics that the state topic already lists. */
  readonly usedTopics: Set<string>
  readonly reads: OpenReads
  readonly staleKeys: Pick<StaleKeys, 'mark' | 'note' | 'takeState'>
  readonly onCommitted: (callbacks: readonly NonNullable<EncodedBatch['onCommitted']>[]) => void
}

/** Writes the queue's records together with their positions, until the queue is closed and empty. */
export async function writeTransactions(queue: BatchQueue, ports: TransactionPorts): Promise<void> {
  const { producer } = ports
  for (;;) {
    const wasClosed = queue.isClosed
    const first = await queue.take()
    if (first.length === 0) {
      if (wasClosed) return
      continue
    }
    producer.beginTransaction()
    const callbacks = await fill(queue, first, ports).catch(async (error: unknown) => {
      // An open transaction would block the readers of the output until the next task starts.
      await unlessFailed(producer.abortTransaction())
      throw error
    })
    await producer.commitTransaction()
    ports.onCommitted(callbacks)
  }
}

async function fill(queue: BatchQueue, first: readonly EncodedBatch[], ports: TransactionPorts) {
  const { producer, clock, usedTopics, reads, staleKeys } = ports
  const endMs = clock.monotonicMs() + TRANSACTION_MS
  const callbacks: NonNullable<EncodedBatch['onCommitted']>[] = []
  const state = new Map<string, StateRecord>()
  const store = (record: StateRecord) => state.set(record.key.toString(), record)
  let bytes = 0
  for (let batches = first; batches.length > 0; batches = await queue.take(QUIET_MS)) {
    for (const { records, offsets, state: more = [], onCommitted, turn } of batches) {
      for (let record of records) {
        if (reads.concerns(record)) {
          const { mark, isUnwritten } = record.read!
          const read = await reads.readOf(record)
          if (mark.isFirst || mark.isLast) staleKeys.mark(record, mark.isLast ? read : undefined)
          if (isUnwritten) continue
          const [marked, open] = reads.mark(record, read)
          record = marked
          store(open)
          if (mark.isFiller && !mark.isFirst && read?.starts.every((offset) => offset === 0)) continue
        }
        const noting = staleKeys.note(record)
        if (noting !== undefined) await noting
        bytes += producer.append(record.topic, record.partition, record)
        if (record.isDeadLetter === true || usedTopics.has(record.topic)) continue
        usedTopics.add(record.topic)
        store(topicRecord(record.topic, true))
      }
      if (turn !== undefined)
        for (const record of await turn()) bytes += producer.append(record.topic, record.partition, record)
      for (const offset of offsets) store(offsetRecord(offset))
      for (const record of more) store(record)
      if (onCommitted !== undefined) callbacks.push(onCommitted)
    }
    await producer.ready()
    if (clock.monotonicMs() >= endMs || bytes >= TRANSACTION_BYTES_MAX) break
  }
  for (const record of staleKeys.takeState()) store(record)
  for (const record of state.values()) producer.append(ports.stateTopic, 0, { ...record, timestamp: clock.wallMs() })
  await producer.flush()
  return callbacks
}
