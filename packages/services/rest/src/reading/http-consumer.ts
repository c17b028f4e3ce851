import { yieldToEventLoop } from '@gregor/base'
import {
  Consumer,
  type ConsumerOptions,
  type ConsumerRecord,
  type FetchPosition,
  type PollOptions,
  StorageError,
  UndecodableBatchError
} from '@gregor/client'
import type { HttpRequest } from '@gregor/http'
import { errors } from '../errors.ts'
import { readAhead } from './read-ahead.ts'

/**
 * Batches are decompressed on the broker's event loop. A batch of this size blocks the loop for a few tens of
 * milliseconds. A header takes two bytes in a batch, but about a hundred bytes as an object.
 */
export const unpackLimits = { bytesMax: 16 << 20, headersMax: 10_000 }
/** The maximum amount of work in one event-loop iteration. */
const slice = { records: 500, bytes: 256 << 10 }
const settings = { fetchBytesMax: 512 << 10, bufferedMsMax: 1000, leadersAgeMsMax: 1000, waitsForLeaders: true }

/** A consumer for an HTTP client. It uses no more than a fair share of the broker's event loop and memory. */
export class HttpConsumer extends Consumer {
  readonly #node: HttpRequest['node']

  constructor(
    { node, session }: Pick<HttpRequest, 'node' | 'session'>,
    options: Pick<ConsumerOptions, 'readCommitted' | 'endOf' | 'outOfRange'>
  ) {
    super(session, { ...settings, ...options, onBuffered: (bytes) => node.part(readAhead).hold(this, bytes) })
    this.#node = node
  }

  /** Seeks back to the records that the client did not receive, so that they are read again. */
  unread(records: readonly FetchPosition[]): void {
    this.assign(records.filter((record) => this.has(record)).toReversed())
  }

  /** Returns the next records. The result may be empty even if the timeout has not expired. */
  async next(options: PollOptions, { records = Infinity, bytes = Infinity } = {}): Promise<ConsumerRecord[]> {
    await yieldToEventLoop(this.#node)
    const limits = { records: Math.min(records, slice.records), bytes: Math.min(bytes, slice.bytes) }
    try {
      return await this.pollRecords(options, { ...limits, unpack: unpackLimits })
    } catch (error) {
      if (error instanceof StorageError) throw errors.kafkaFailed(`${error.message}.`)
      if (!(error instanceof UndecodableBatchError)) throw error
      throw errors.invalid(`${error.message}. Use a Kafka client, or continue at offset ${error.nextOffset}.`)
    }
  }
}
