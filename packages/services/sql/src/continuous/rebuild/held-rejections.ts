import type { ClientContext } from '@gregor/client'
import type { NewRecord } from '@gregor/protocol'
import { replay } from '@gregor/runtime/replay'
import { SqlError } from '../../sql-error.ts'
import { mayRead } from '../replay/copies.ts'
import { counting, type Ledger } from '../replay/ledger.ts'
import type { RejectedRow } from '../replay/replaced.ts'
import { causesOf, type Copy, originText, parseCopy, withReason } from '../run/rejected.ts'

const BYTES_MAX = 64 << 20
const HEADERS_BYTES = 512

const bytesOf = ({ key, value }: NewRecord): number => HEADERS_BYTES + (key?.length ?? 0) + (value?.length ?? 0)

/** The timestamp tells a record from one that had its offset in an earlier topic of the same name. */
const identityOf = ({ origin, timestamp }: RejectedRow): string => `${originText(origin)} ${timestamp}`

/** The records that a build rejects. Only those without a copy in the topic for rejected records are held. */
export class HeldRejections {
  readonly #context: ClientContext
  readonly #topic: string
  readonly #reasons = new Map<string, Pick<Copy, 'cause' | 'message'>>()
  readonly #held = new Map<string, NewRecord>()
  #known: Set<string> | undefined
  #bytes = 0

  constructor(context: ClientContext, topic: string) {
    this.#context = context
    this.#topic = topic
  }

  async add(records: readonly NewRecord[]): Promise<void> {
    for (const record of records) {
      const copy = parseCopy(record)!
      const identity = identityOf(copy)
      this.#reasons.set(identity, { cause: copy.cause, message: copy.message })
      if ((this.#known ??= await this.#readKnown()).has(identity)) continue
      this.#held.set(identity, record)
      if ((this.#bytes += bytesOf(record)) <= BYTES_MAX) continue
      throw new SqlError(
        'limit',
        `It rejects more than ${this.#held.size} records, such as ${originText(copy.origin)}. Use TRY(…), or select the column _error.`
      )
    }
  }

  /** Leaves out records that the view does not lack after all. */
  forget(rows: readonly RejectedRow[]): void {
    for (const identity of rows.map(identityOf)) {
      const record = this.#held.get(identity)
      if (record !== undefined) this.#bytes -= bytesOf(record)
      this.#held.delete(identity)
      this.#reasons.delete(identity)
    }
  }

  /**
   * Returns the ledger of the built view, and the copies to append so that the topic ends with the records that the ledger
   * counts. Call it when the old view has stopped.
   */
  async close(): Promise<{ ledger: Ledger; copies: AsyncIterable<readonly NewRecord[]> | readonly [] }> {
    if (this.#reasons.size === 0) return { ledger: { rejectedRecords: 0 }, copies: [] }
    // These copies are at the end of the topic already.
    const last = new Set<string>()
    let rejectedFrom = 0
    for await (const page of this.#pages()) {
      for (const copy of page) {
        const identity = identityOf(copy)
        const isCounted = this.#reasons.get(identity)?.cause === copy.cause
        if (!isCounted || last.has(identity)) {
          last.clear()
          rejectedFrom = copy.record.offset + (isCounted ? 0 : 1)
        }
        if (isCounted) last.add(identity)
      }
    }
    const causes = Array.from(this.#reasons.values(), ({ cause }) => cause)
    return { ledger: counting({ rejectedRecords: 0, rejectedFrom }, causes), copies: this.#copiesBesides(last) }
  }

  /** Adds the records without a copy to the ledger of a stream, which keeps what it has rejected before. */
  addedTo(ledger: Ledger): { ledger: Ledger; copies: Iterable<readonly NewRecord[]> } {
    const copies = [...this.#held.values()]
    return { ledger: counting(ledger, causesOf(copies)), copies: [copies] }
  }

  async *#copiesBesides(last: ReadonlySet<string>): AsyncGenerator<readonly NewRecord[]> {
    const missing = new Map([...this.#reasons].filter(([identity]) => !last.has(identity)))
    const held = [...this.#held].flatMap(([identity, record]) => (missing.delete(identity) ? record : []))
    for await (const page of missing.size > 0 ? this.#pages() : []) {
      yield page.flatMap((copy) => {
        const reason = missing.get(identityOf(copy))
        return missing.delete(identityOf(copy)) ? withReason(copy.record, reason!, this.#context.clock.wallMs()) : []
      })
    }
    yield held
  }

  async #readKnown(): Promise<Set<string>> {
    const known = new Set<string>()
    for await (const page of this.#pages()) for (const copy of page) known.add(identityOf(copy))
    return known
  }

  async *#pages(): AsyncGenerator<Copy[]> {
    if (!(await mayRead(this.#context, this.#topic))) return
    for await (const { records } of replay(this.#context, { topic: this.#topic, partition: 0 }))
      yield [...records].flatMap((record) => parseCopy(record) ?? [])
  }
}
