import {
  batchesOf,
  controlRecordTypeOf,
  ControlRecordType,
  ErrorCode,
  isControl,
  isTransactional,
  recordsOf
} from '@gregor/protocol'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import type { ClientProcess } from '../../client/client-process.ts'
import type { Leadership } from '../../client/cluster-view.ts'
import { validPrefix } from '../../client/valid-prefix.ts'
import { checkCode } from '../../history/codes.ts'
import type { LogRecord } from '../history.ts'
import { DECOMPRESSED_BYTES_MAX } from './share-session.ts'

/** A copy of every record that one partition has ever contained. An ordinary consumer builds the copy. */
export class LogCopy {
  /** Records by offset, excluding transaction markers. */
  readonly records = new Map<number, LogRecord>()
  endOffset = 0
  readonly #process: ClientProcess
  readonly #topic: string
  readonly #partition: number
  /** The records of open transactions, by producer id. */
  readonly #open = new Map<number, LogRecord[]>()

  constructor(process: ClientProcess, topic: string, partition: number) {
    this.#process = process
    this.#topic = topic
    this.#partition = partition
  }

  /** Reads up to the high watermark, retrying indefinitely. */
  async catchUp(): Promise<void> {
    for (;;) {
      const before = this.endOffset
      const highWatermark = await this.#fetch()
      if (this.endOffset >= highWatermark) return
      if (this.endOffset === before) await this.#process.backOff()
    }
  }

  /** Sends one request that deletes the records copied so far from the partition, except for the last `kept`. */
  async deleteAllBut(kept: number): Promise<void> {
    const process = this.#process
    const offset = this.endOffset - kept
    const { leaderId } = this.#leadership
    if (offset <= 0 || leaderId < 0) return
    const nowMs = process.world.clock.wallMs()
    for (const record of this.records.values()) {
      if (record.offset < offset) record.deletedSinceMs = Math.min(record.deletedSinceMs, nowMs)
    }
    const topics = [{ name: this.#topic, partitions: [{ partitionIndex: this.#partition, offset }] }]
    const response = await process.ask(leaderId, { api: DeleteRecordsApi, message: { topics, timeoutMs: 1500 } })
    const result = response?.topics[0]?.partitions[0]
    if (result !== undefined) checkCode('DeleteRecords', result.errorCode, process.name)
  }

  /** Resolves with the high watermark, or Infinity if it is unknown. */
  async #fetch(): Promise<number> {
    const process = this.#process
    // Send the leader epoch. If the request had no epoch, a former leader would respond as a follower and report a
    // stale high watermark.
    const { leaderId, leaderEpoch: currentLeaderEpoch } = this.#leadership
    if (leaderId < 0) return Infinity
    const partitions = [
      { partition: this.#partition, currentLeaderEpoch, fetchOffset: this.endOffset, partitionMaxBytes: 1 << 20 }
    ]
    const topics = [{ topic: this.#topic, topicId: process.client.view.topicId(this.#topic), partitions }]
    const message = { maxWaitMs: 0, minBytes: 0, sessionId: 0, sessionEpoch: -1, topics }
    const response = await process.ask(leaderId, { api: FetchApi, version: 13, message })
    const data = response?.responses[0]?.partitions[0]
    if (data !== undefined) checkCode('Fetch', data.errorCode, process.name)
    if (data?.errorCode !== ErrorCode.NONE) return Infinity
    this.#take(validPrefix(data.records))
    return data.highWatermark
  }

  #take(batches: Buffer): void {
    for (const { position: at, lastOffset, attributes, producerId } of batchesOf(batches)) {
      if (lastOffset < this.endOffset) continue
      this.endOffset = lastOffset + 1
      const read = recordsOf(batches, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX })
      const records = Array.from(read, (record) => ({ ...record, aborted: false, deletedSinceMs: Infinity }))
      const open = this.#open.get(producerId) ?? []
      if (isControl(attributes)) {
        for (const record of open) record.aborted = controlRecordTypeOf(records[0]!.key) === ControlRecordType.ABORT
        this.#open.delete(producerId)
        continue
      }
      if (isTransactional(attributes)) this.#open.set(producerId, [...open, ...records])
      for (const record of records) this.records.set(record.offset, record)
    }
  }

  get #leadership(): Leadership {
    return this.#process.client.view.leadership(this.#topic, this.#partition) ?? { leaderId: -1, leaderEpoch: -1 }
  }
}
