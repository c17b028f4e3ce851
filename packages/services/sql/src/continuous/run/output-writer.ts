import { type ClientContext, partitionOfKey, type Producer } from '@gregor/client'
import { BACKSLASH } from '../../tables/decode/json-cursor.ts'
import type { QueryConfig } from '../query-config.ts'
import type { PackedRows } from './packed-rows.ts'
import { type Encode, encoderOf } from './stored-form.ts'

/** Leaders reject timestamps that are an hour in the future. Using half of that limit allows for clock skew. */
const TIMESTAMP_AHEAD_MS_MAX = 1_800_000

/** Turns the results of steps into records of the output topic. */
export class OutputWriter {
  readonly #context: ClientContext
  readonly #producer: Producer
  readonly #topic: string
  readonly #config: QueryConfig
  readonly #encode: Encode | undefined
  #writes = 0

  constructor(context: ClientContext, producer: Producer, topic: string, config: QueryConfig) {
    this.#context = context
    this.#producer = producer
    this.#topic = topic
    this.#config = config
    this.#encode = encoderOf(config.output)
  }

  write(rows: PackedRows): void {
    const { partitions } = this.#config.output
    // Keeping the source partition number preserves the event-time order, which downstream windowed queries depend on.
    const keepsPartitions = this.#config.options.partitions === undefined
    const nowMs = this.#context.clock.wallMs()
    const keyless = this.#writes++ % partitions
    const isStream = this.#config.kind === 'stream'
    rows.forEach(({ key: keyText, value, stored, timestamp, partition: source }) => {
      const key = isStream && keyText !== null ? unescaped(keyText) : keyText
      let partition = keyless
      if (keepsPartitions && source >= 0) partition = source % partitions
      else if (key !== null && partitions > 1) partition = partitionOfKey(key, partitions)
      this.#producer.append(this.#topic, partition, {
        key,
        value: value && (stored ?? this.#encode?.(value) ?? value),
        timestamp: timestamp < 0 || timestamp > nowMs + TIMESTAMP_AHEAD_MS_MAX ? nowMs : timestamp
      })
    })
  }
}

function unescaped(key: Uint8Array): Uint8Array {
  if (!key.includes(BACKSLASH)) return key
  const byteOf = (_: string, hex: string): string => String.fromCodePoint(Number.parseInt(hex, 16))
  return Buffer.from(
    Buffer.from(key)
      .toString('latin1')
      .replaceAll(/\\x(..)/g, byteOf),
    'latin1'
  )
}
