import type { ClientContext } from '@gregor/client'
import type { NewRecord } from '@gregor/protocol'
import { replay } from '@gregor/runtime/replay'
import { SqlError } from '../../sql-error.ts'
import { originOf } from '../run/rejected.ts'

const BYTES_MAX = 64 << 20
const HEADERS_BYTES = 512

/** The records that a view's build rejects, without those that are already in the topic for rejected records. */
export class HeldRejections {
  readonly #context: ClientContext
  readonly #topic: string
  readonly #known = new Set<string>()
  readonly #held = new Map<string, NewRecord>()
  #offset: number | undefined
  #bytes = 0

  constructor(context: ClientContext, topic: string) {
    this.#context = context
    this.#topic = topic
  }

  async add(records: readonly NewRecord[]): Promise<void> {
    if (records.length > 0 && this.#offset === undefined) await this.#readKnown()
    for (const record of records) {
      const origin = originOf(record)
      if (this.#known.has(origin)) continue
      this.#held.set(origin, record)
      if ((this.#bytes += HEADERS_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0)) <= BYTES_MAX)
        continue
      throw new SqlError(
        'limit',
        `It rejects more than ${this.#held.size} records, such as ${origin}. Use TRY(…), or select the column _error.`
      )
    }
  }

  async unknown(): Promise<NewRecord[]> {
    if (this.#held.size > 0) await this.#readKnown()
    return [...this.#held].flatMap(([origin, record]) => (this.#known.has(origin) ? [] : record))
  }

  async #readKnown(): Promise<void> {
    this.#offset ??= 0
    const place = { topic: this.#topic, partition: 0 }
    for await (const { records, nextOffset } of replay(this.#context, place, { from: this.#offset })) {
      for (const record of records) this.#known.add(originOf(record))
      this.#offset = nextOffset
    }
  }
}
