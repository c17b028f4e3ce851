import { err, ok } from '@gregor/base'
import { type ConsumerRecord, type FetchPosition, partitionText, recordSize } from '@gregor/client'
import type { HttpRequest } from '@gregor/http'
import { errors } from '../errors.ts'
import { asBase64, asJsonLine, TEXT_BYTES_MAX } from '../reading/json-text.ts'
import type { HttpConsumer } from '../reading/http-consumer.ts'
import { type Decoded, type Decoder, decoderFor } from '../schemas/decoder.ts'
import type { Format } from './media-types.ts'

/** No more records are added once a response has reached this size. */
const RESPONSE_BYTES_MAX = 2 << 20

/** The records of one response. The first record is always included, regardless of its size. */
export class Page {
  bytes = 0
  isFull = false
  readonly #decoder: Decoder
  readonly #format: Format
  readonly #bytesMax: number
  readonly #items: string[] = []
  readonly #firsts = new Map<string, FetchPosition>()
  #textBytes = 0

  constructor(request: HttpRequest, format: Format, bytesMax: number) {
    this.#decoder = decoderFor(request)
    this.#format = format
    this.#bytesMax = bytesMax
  }

  get isEmpty(): boolean {
    return this.#items.length === 0
  }

  get text(): string {
    return `[${this.#items.join(',')}]`
  }

  get firsts(): FetchPosition[] {
    return [...this.#firsts.values()]
  }

  /** Adds the records. If a record does not fit or cannot be rendered, the consumer is rewound to that record. */
  async fill(records: readonly ConsumerRecord[], consumer: HttpConsumer): Promise<void> {
    let taken = 0
    try {
      const keys = await this.#shown(records, 'key')
      const values = await this.#shown(records, 'value')
      for (const record of records) {
        this.isFull = !this.isEmpty && this.bytes + recordSize(record) > this.#bytesMax
        if (this.isFull) return
        this.#add(record, keys[taken]!, values[taken]!)
        taken++
      }
      this.isFull = this.bytes >= this.#bytesMax || this.#textBytes >= RESPONSE_BYTES_MAX
    } finally {
      consumer.unread(records.slice(taken))
    }
  }

  #add(record: ConsumerRecord, key: Decoded, value: Decoded): void {
    const { topic, partition, offset, timestamp } = record
    const place = partitionText(record)
    if (!value.ok)
      throw errors.misfit(
        `The value at offset ${offset} of ${place} cannot be read as ${this.#format}: ${value.error}. Read it as binary, or continue at offset ${offset + 1}.`
      )
    // Most topics have plain keys, regardless of the value format. Karapace clients expect such keys to be
    // base64-encoded.
    const keyText = key.ok ? key.value : asBase64(record.key!)
    const item = `{"topic":"${topic}","key":${keyText},"value":${value.value},"partition":${partition},"offset":${offset},"timestamp":${timestamp}}`
    this.#items.push(item)
    this.#textBytes += item.length
    this.bytes += recordSize(record)
    if (!this.#firsts.has(place)) this.#firsts.set(place, { topic, partition, offset })
  }

  async #shown(records: readonly ConsumerRecord[], field: 'key' | 'value'): Promise<Decoded[]> {
    if (this.#format !== 'binary' && this.#format !== 'json') return this.#decoder.decode(records, field)
    const show = this.#format === 'binary' ? asBase64 : asJsonLine
    return records.map(({ [field]: bytes }) => {
      const text = bytes === null ? 'null' : show(bytes)
      return text === undefined ? err(bytes!.length > TEXT_BYTES_MAX ? 'it is too large' : 'it is not JSON') : ok(text)
    })
  }
}
