import { isSameTerm, type PartitionLog, type Term, Unavailable } from '@gregor/runtime'
import { errors } from '../../src/core/errors.ts'
import type { StoreRecord } from '../../src/core/records.ts'
import type { LoggedRecord } from '../../src/core/state.ts'

/** An in-memory `_schemas` topic. It never wakes a waiting reader, so brokers see only what they explicitly fetch. */
export class MemoryLog implements PartitionLog {
  records: LoggedRecord[] = []
  current: Term | undefined
  isDown = false
  /** If set, the next append times out and is committed together with the following append. */
  delaysNext = false
  /** Runs once, after a change has been computed but before it is appended. */
  beforeAppend: (() => Promise<unknown>) | undefined
  #uncommitted: readonly StoreRecord[] = []
  #end = 0

  elect(leader: number): void {
    this.current = { topicId: 'a', leader, epoch: (this.current?.epoch ?? 0) + 1 }
  }

  add(...records: readonly StoreRecord[]): void {
    if (this.current === undefined) this.elect(1)
    for (const record of records) this.records.push({ ...record, offset: this.#end++, timestamp: 1000 })
  }

  compact(): void {
    const last = new Map(this.records.map((record) => [record.key, record]))
    this.records = this.records.filter((record) => record.value !== null && last.get(record.key) === record)
  }

  async term(): Promise<Term | undefined> {
    if (this.isDown) throw new Unavailable('it has no leader')
    return this.current
  }

  async create(): Promise<void> {
    this.add()
  }

  async claim(): Promise<void> {
    const task = this.beforeAppend
    this.beforeAppend = undefined
    await task?.()
  }

  async end(): Promise<number> {
    return this.#end
  }

  async read(_term: Term, from: number, waitMs: number): ReturnType<PartitionLog['read']> {
    if (waitMs > 0) await new Promise(() => {})
    return { records: this.records.filter(({ offset }) => offset >= from), next: this.#end }
  }

  async append(term: Term, records: readonly StoreRecord[]): Promise<number> {
    if (!isSameTerm(this.current, term)) throw new Unavailable('its leader has changed')
    this.add(...this.#uncommitted)
    this.#uncommitted = this.delaysNext ? records : []
    this.delaysNext = false
    if (this.#uncommitted.length > 0) throw errors.timeout('not confirmed')
    this.add(...records)
    return this.#end
  }
}
