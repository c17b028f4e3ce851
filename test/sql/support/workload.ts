import type { Random } from '@gregor/base'
import type { TestRecord } from './continuous.ts'

export const PARTITIONS = 3
const START_MS = Date.UTC(2024, 0, 1)
/** The last records have this time, which closes all earlier windows. */
const END = '2025-01-01T00:00:00Z'

interface Sources {
  readonly events: string
  readonly clicks: string
}

export interface JudgedQuery {
  readonly name: string
  readonly head: 'STREAM' | 'MATERIALIZED VIEW'
  readonly options?: string
  /** To compute the expected result, the test passes subqueries that exclude the rejected records. */
  readonly select: (sources: Sources) => string
  /** Limits the comparison to results that are final. */
  readonly final?: string
  /** The reasons why this query rejects some of the workload's records. */
  readonly causes?: readonly string[]
}

const timed = "lateness = '5s', idle = 'never'"
const closed = `window_start < '2024-12-01'`
const untimely = ['unreadable', 'late', 'no-time']

/** Only the first three queries run, unless SQL_FAULT_ROUNDS is set. */
export const judgedQueries: readonly JudgedQuery[] = [
  {
    name: 'filtered',
    head: 'STREAM',
    options: 'tasks = 2',
    select: ({ events }) => `SELECT id, k, v * 2 AS twice, s::INTEGER AS n FROM ${events} WHERE v > 20`,
    causes: ['unreadable', 'expression']
  },
  {
    name: 'totals',
    head: 'MATERIALIZED VIEW',
    select: ({ events }) =>
      `SELECT k, count(*) AS n, sum(v) AS total, min(s) AS least, count(DISTINCT v) AS kinds FROM ${events} GROUP BY k HAVING count(*) % 5 <> 0`
  },
  {
    name: 'tumbling',
    head: 'STREAM',
    options: timed,
    select: ({ events }) =>
      `SELECT window_start, k, count(*) AS n, max(v) AS most FROM tumble(${events}, t::TIMESTAMP, INTERVAL 10 SECONDS) GROUP BY ALL`,
    final: closed,
    causes: untimely
  },
  {
    name: 'clicked',
    head: 'STREAM',
    options: timed,
    select: ({ events, clicks }) =>
      `SELECT e.id, e.v, c.id AS click FROM ${events} e LEFT JOIN ${clicks} c ON e.k = c.k AND c.t BETWEEN e.t AND e.t + INTERVAL 2 SECONDS`,
    final: 'id >= 0',
    causes: untimely
  },
  {
    name: 'hopping',
    head: 'MATERIALIZED VIEW',
    options: timed,
    select: ({ events }) =>
      `SELECT window_start, k, sum(v) AS total FROM hop(${events}, t, INTERVAL 10 SECONDS, INTERVAL 30 SECONDS) GROUP BY ALL`,
    causes: ['unreadable', 'no-time']
  },
  {
    name: 'sessions',
    head: 'STREAM',
    options: timed,
    select: ({ events }) =>
      `SELECT window_start, window_end, k, sum(v) AS total FROM session(${events}, t, INTERVAL 2 SECONDS, k) GROUP BY ALL`,
    final: closed,
    causes: untimely
  },
  {
    name: 'enriched',
    head: 'STREAM',
    select: ({ events }) => `SELECT e.id, e.v, r.region FROM ${events} e LEFT JOIN regions r ON e.k = r.k`
  },
  {
    name: 'top_three',
    head: 'MATERIALIZED VIEW',
    select: ({ events }) =>
      `SELECT k, id, v, row_number() OVER (PARTITION BY k ORDER BY v DESC, id) AS place FROM ${events} QUALIFY place <= 3`
  },
  {
    name: 'per_tier',
    head: 'MATERIALIZED VIEW',
    select: () => 'SELECT tier, count(*) AS n, max(balance) AS most FROM accounts WHERE balance > 10 GROUP BY tier',
    causes: []
  }
]

/** Generates records whose event times are out of order by up to 3 seconds. */
export class Workload {
  /** The ids of the events that are deliberately invalid or very old. No query may reject any other event. */
  readonly flawed = new Set<string>()
  readonly #int: (below: number) => number
  #nextId = 0

  constructor(random: Random) {
    this.#int = (below) => random.int(below)
  }

  events(count: number, { hasFlaws = true } = {}): TestRecord[] {
    const int = this.#int
    return Array.from({ length: count }, () => {
      const event = { ...this.#base(), v: int(100), s: String(int(1000)) }
      const flaws = [
        '{"id": 1, "k',
        { ...event, v: 'many' },
        { ...event, t: null },
        { ...event, v: 99, s: 'no number' },
        { ...event, t: new Date(START_MS - 1e7 - int(1e6)).toISOString() }
      ]
      const flaw = hasFlaws ? flaws[int(400)] : undefined
      if (flaw !== undefined) this.flawed.add(String(event.id))
      return { partition: int(PARTITIONS), key: String(event.id), value: flaw ?? event }
    })
  }

  clicks(count: number): TestRecord[] {
    return Array.from({ length: count }, () => ({ partition: this.#int(PARTITIONS), value: this.#base() }))
  }

  accounts(count: number): TestRecord[] {
    const int = this.#int
    return Array.from({ length: count }, () => {
      const id = int(200)
      const value = int(5) === 0 ? null : { id, tier: `tier ${int(40)}`, balance: int(50) }
      return { partition: id % PARTITIONS, key: String(id), value }
    })
  }

  regions(): TestRecord[] {
    return Array.from({ length: 30 }, (_, n) => ({ key: `k${n}`, value: { k: `k${n}`, region: `region ${n % 4}` } }))
  }

  last(): TestRecord[] {
    return Array.from({ length: PARTITIONS }, (_, partition) => ({
      partition,
      value: { id: -1 - partition, k: 'end', t: END, v: 0, s: '0' }
    }))
  }

  #base() {
    const int = this.#int
    const id = this.#nextId++
    return { id, k: int(50) === 0 ? null : `k${int(40)}`, t: new Date(START_MS + id * 20 - int(3000)).toISOString() }
  }
}
