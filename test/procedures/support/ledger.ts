import { setTimeout as pause } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { batchesOf, buildRecordBatch, isControl, isTransactional, recordsOf } from '@gregor/protocol'
import { FetchApi, type AbortedTransaction } from '@gregor/protocol/messages/fetch'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { type Client, ok } from './client.ts'

export interface Message {
  readonly key: string
  /** A null value is a tombstone. */
  readonly value: string | null
}

export interface Entry extends Message {
  readonly partition: number
  readonly offset: number
}

export interface Producer {
  readonly transactionalId?: string
  readonly producerId: number
  readonly producerEpoch: number
}

const identity = ({ partition, offset, key, value }: Entry): string => `${partition}@${offset} ${key} ${value}`

/** Returns `count` messages with the keys `key-0`, `key-1` and so on. Each value is about `bytes` bytes long. */
export const messages = (label: string, count: number, bytes = 200): Message[] =>
  Array.from({ length: count }, (_, index) => ({ key: `key-${index}`, value: `${label}-${index} `.padEnd(bytes, '.') }))

/**
 * Writes to a topic and remembers each acknowledged record with its offset. A test can later compare these entries with
 * the topic's contents.
 */
export class Ledger {
  readonly client: Client
  readonly topic: string
  readonly partitions: number
  /** The acknowledged entries, in acknowledgement order. */
  entries: Entry[] = []
  readonly #losable = new Set<string>()

  constructor(client: Client, topic: string, partitions = 1) {
    this.client = client
    this.topic = topic
    this.partitions = partitions
  }

  /** Writes one batch to each partition. */
  async write(batch: readonly Message[]): Promise<void> {
    const producer = await this.client.atAny('getting a producer id', async (connection) =>
      ok(await connection.request(InitProducerIdApi, 4, { transactionalId: null, transactionTimeoutMs: -1 }))
    )
    for (let partition = 0; partition < this.partitions; partition++) {
      const acknowledged = await this.send(producer, batch, partition)
      this.entries.push(...acknowledged)
    }
  }

  /** Sends a producer's first batch with `acks=all`. The caller decides whether to add the entries to the ledger. */
  async send(producer: Producer, batch: readonly Message[], partition = 0): Promise<Entry[]> {
    const { transactionalId = null, producerId, producerEpoch } = producer
    const records = buildRecordBatch({
      producerId,
      producerEpoch,
      baseSequence: 0,
      transactional: transactionalId !== null,
      records: batch.map(({ key, value }) => ({
        key: Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
        timestamp: Date.now()
      }))
    })
    const topicData = [{ name: this.topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: partition, records }] }]
    const { baseOffset } = await this.client.atLeader(this.topic, partition, async (connection) => {
      const request = { transactionalId, acks: -1, timeoutMs: 10_000, topicData }
      return ok((await connection.request(ProduceApi, 9, request)).responses[0]!.partitionResponses[0]!)
    })
    return batch.map((message, index) => ({ ...message, partition, offset: baseOffset + index }))
  }

  /** Runs `work` while continuously writing small batches. */
  async underLoad(work: () => Promise<void>): Promise<void> {
    const load = { running: true }
    const writer = async (): Promise<void> => {
      for (let round = 0; load.running; round++) {
        await this.write(messages(`load-${round}`, 1))
        await pause(200)
      }
    }
    const results = await Promise.allSettled([work().finally(() => (load.running = false)), writer()])
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  /**
   * Allows any entry after the first `count` entries to be lost. The surviving entries must still be at their original
   * offsets.
   */
  acceptLossAfter(count: number): void {
    for (const entry of this.entries.splice(count)) this.#losable.add(identity(entry))
  }

  /**
   * Returns the entries that a `read_committed` consumer reads from the start of each partition. Entries that are
   * allowed to be lost are omitted.
   */
  async read(): Promise<Entry[]> {
    const indexes = Array.from({ length: this.partitions }, (_, index) => index)
    const found = await Promise.all(indexes.map((partition) => this.#readPartition(partition)))
    return found.flat().filter((entry) => !this.#losable.has(identity(entry)))
  }

  /** Checks that the topic serves exactly the acknowledged entries. */
  async check(): Promise<void> {
    const expected = this.entries.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
    expectSameEntries(await this.read(), expected)
  }

  async #readPartition(partition: number): Promise<Entry[]> {
    const { client, topic } = this
    const found: Entry[] = []
    let next = await client.offset(topic, 'start', { partition })
    const end = await client.offset(topic, 'end', { partition, committed: true })
    while (next < end) {
      const partitions = [{ partition, fetchOffset: next, partitionMaxBytes: 1 << 20 }]
      const topics = [{ topic, topicId: ZERO_TOPIC_ID, partitions }]
      const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, isolationLevel: 1, topics }
      const { records, abortedTransactions } = await client.atLeader(topic, partition, async (connection) => {
        const data = ok((await connection.request(FetchApi, 12, request)).responses[0]!.partitions[0]!)
        if (data.records === null || data.records.length === 0) throw new Error(`no records at offset ${next}`)
        return { ...data, records: data.records }
      })
      found.push(
        ...committedEntries(records, partition, abortedTransactions ?? []).filter(({ offset }) => offset >= next)
      )
      next = [...batchesOf(records)].at(-1)!.lastOffset + 1
    }
    return found
  }
}

/** Reports only the first few differences, because a diff of thousands of records is unreadable. */
export function expectSameEntries(actual: readonly Entry[], expected: readonly Entry[]): void {
  const sample = (these: readonly Entry[], those: readonly Entry[]): string[] => {
    const known = new Set(those.map(identity))
    const differing = these.map(identity).filter((text) => !known.has(text))
    return differing.slice(0, 3).map((text) => `${text.slice(0, 50)} (one of ${differing.length})`)
  }
  expect({ missing: sample(expected, actual), unexpected: sample(actual, expected), count: actual.length }).toEqual({
    missing: [],
    unexpected: [],
    count: expected.length
  })
}

/** Returns the records in `bytes`, excluding markers and aborted transactions (KIP-98). */
export function committedEntries(bytes: Buffer, partition: number, aborted: readonly AbortedTransaction[]): Entry[] {
  const waiting = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset)
  const aborting = new Set<number>()
  const entries: Entry[] = []
  for (const { position, producerId, lastOffset, attributes } of batchesOf(bytes)) {
    while (waiting.length > 0 && waiting[0]!.firstOffset <= lastOffset) aborting.add(waiting.shift()!.producerId)
    if (isControl(attributes)) aborting.delete(producerId)
    else if (!isTransactional(attributes) || !aborting.has(producerId)) {
      for (const { offset, key, value } of recordsOf(bytes, { at: position, decompressedBytesMax: 1 << 26 })) {
        entries.push({ partition, offset, key: String(key), value: value?.toString() ?? null })
      }
    }
  }
  return entries
}
