import {
  type Acknowledgement,
  type Delivery,
  type LogRecord,
  QueueHistory
} from '../../src/workloads/queues/history.ts'
import { checkQueue } from '../../src/workloads/queues/rules/check-queue.ts'
import type { ClockRange, GroupSettings } from '../../src/workloads/queues/settings.ts'
import { Violation } from '../../src/types.ts'

const plainGroup: GroupSettings = {
  groupId: 'queue',
  offsetReset: 'earliest',
  readCommitted: false,
  lockMs: 1000,
  deliveryLimit: 3,
  orderedByKey: false,
  backoff: undefined,
  timeHeaders: true,
  deadLetters: 'none',
  resetAfterMs: undefined
}

type Headers = Readonly<Record<string, string | number>>

/** Builds the history of one partition by hand. Each step takes one millisecond. */
export class QueueScenario {
  readonly history: QueueHistory
  readonly records = new Map<number, LogRecord>()
  clock: ClockRange = { leastMs: 0, mostMs: 0 }
  nowMs = 0
  readonly #letters: LogRecord[] = []

  constructor(group: Partial<GroupSettings> = {}) {
    this.history = new QueueHistory({ ...plainGroup, ...group }, 0)
  }

  job({ key = 'key', headers = {} }: { readonly key?: string | null; readonly headers?: Headers } = {}): LogRecord {
    const offset = this.records.size
    const record = this.#record({ offset, key, value: `job ${offset}`, headers })
    this.records.set(offset, record)
    return record
  }

  /** Delivers a record to a worker whose session stays alive. */
  deliver(record: LogRecord, more: Partial<Delivery> = {}): Delivery {
    const session = { aliveUntilMs: Infinity }
    const fetch = { worker: 'worker', nodeId: 1, requestedMs: this.nowMs++, respondedMs: this.nowMs++, session }
    const delivery = { offset: record.offset, count: 1, leaderEpoch: 0, fetch, record, acknowledgements: [], ...more }
    this.history.round.deliveries.push(delivery)
    return delivery
  }

  /** Ends the delivery's share session now. */
  disconnect({ fetch }: Delivery): void {
    Object.assign(fetch.session, { aliveUntilMs: this.nowMs++ })
  }

  acknowledge(
    delivery: Delivery,
    verdict: Acknowledgement['verdict'],
    outcome: Acknowledgement['outcome'] = 'confirmed'
  ) {
    delivery.acknowledgements.push({ verdict, outcome, sentMs: this.nowMs++, respondedMs: this.nowMs++ })
  }

  work(record: LogRecord, more: Partial<Delivery> = {}): void {
    this.acknowledge(this.deliver(record, more), 'accept')
  }

  deadLetter(record: LogRecord, count: number, { copy = false, topic = 'jobs' } = {}): void {
    const said = { topic, partition: 0, offset: record.offset, group: 'queue', 'delivery.count': count, message: 'why' }
    const headers = Object.fromEntries(Object.entries(said).map(([name, value]) => [`__dlq.errors.${name}`, value]))
    const letter = this.#record({ offset: this.#letters.length, key: null, value: null, headers })
    const { key, value } = record
    this.#letters.push(copy ? { ...letter, key, value, headers: [...record.headers, ...letter.headers] } : letter)
  }

  reset(resetTo: number, { mayRestart = false } = {}): void {
    this.history.rounds.push({ resetTo, mayRestart, deliveries: [] })
  }

  /** The code of the rule that the history violates. */
  get broken(): string | undefined {
    const { history, records } = this
    try {
      checkQueue({ history, records, deadLetters: [this.#letters], clocks: new Map([[1, this.clock]]) }, this.nowMs)
      return undefined
    } catch (error) {
      if (error instanceof Violation) return error.invariant
      throw error
    }
  }

  #record(parts: { offset: number; key: string | null; value: string | null; headers: Headers }): LogRecord {
    return {
      offset: parts.offset,
      timestamp: this.nowMs,
      key: bytesOf(parts.key),
      value: bytesOf(parts.value),
      headers: Object.entries(parts.headers).map(([key, value]) => ({ key, value: bytesOf(String(value)) })),
      aborted: false,
      deletedSinceMs: Infinity
    }
  }
}

const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text))
