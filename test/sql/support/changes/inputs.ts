import type { Random } from '@gregor/base'
import type { TestRecord } from '../continuous.ts'

export const PARTITIONS = 3
const [SECOND, HOUR] = [1000, 3_600_000]
const UNCHANGED = '__debezium_unavailable_value'

interface Order {
  readonly id: number
  readonly shop: string
  /** As text, so that no digit is lost. */
  readonly amount: string
  readonly t: string
}

/** One version of the schema of `payments`. */
export interface PaymentSchema {
  readonly id: number
  readonly scale: number
  readonly hasAmount: boolean
  readonly hasNote: boolean
}

/** Draws records, and keeps what they mean in `truth`, which no code of the product reads or writes. */
export class Inputs {
  readonly truth = {
    orders: [] as Order[],
    rates: [] as { shop: string; rate: number; t: string }[],
    payments: [] as { account: string; amount: string | null }[],
    shops: new Map<string, { id: string; city: string }>(),
    members: new Map<number, { id: number; team: string; bio: string }>()
  }
  /** The number of digits after the point that new orders may have. */
  decimals = 0
  readonly #int: (below: number) => number
  #nowMs = Date.UTC(2024, 0, 1)
  #sequence = 0

  constructor(random: Random) {
    this.#int = (below) => random.int(below)
  }

  orders(count: number, clock: 'right' | 'late' | 'fast' | 'future' = 'right'): TestRecord[] {
    const int = this.#int
    const clocks = {
      right: () => (this.#nowMs += int(2 * SECOND)),
      late: () => this.#nowMs - int(int(2) === 0 ? 100 * SECOND : 48 * HOUR),
      fast: () => this.#nowMs + HOUR / 2 + int(HOUR),
      future: () => Date.now() + HOUR / 2
    }
    return Array.from({ length: count }, () => {
      const amount = decimalText(1 + int(500 * 10 ** this.decimals), this.decimals)
      const order = { id: this.#sequence++, shop: `s${int(12)}`, t: new Date(clocks[clock]()).toISOString() }
      this.truth.orders.push({ ...order, amount })
      return { partition: int(PARTITIONS), value: `${JSON.stringify(order).slice(0, -1)},"amount":${amount}}` }
    })
  }

  /** No query can use these, whichever columns it reads. */
  oddOrders(): TestRecord[] {
    const odd = ['{"id": 1, "sh', 'hello', { id: 'x', shop: [], amount: 'many', t: 'n/a' }]
    return odd.map((value) => ({ partition: this.#int(PARTITIONS), value }))
  }

  /** A rate may begin in the past. No two have the same time, for which the SELECT would have no single answer. */
  rates(count: number): TestRecord[] {
    const int = this.#int
    return Array.from({ length: count }, () => {
      const t = new Date(this.#nowMs - int(600 * SECOND)).toISOString()
      return { shop: `s${int(12)}`, rate: 1 + int(9), t }
    }).flatMap((value) => {
      if (this.truth.rates.some(({ t }) => t === value.t)) return []
      this.truth.rates.push(value)
      return { partition: int(PARTITIONS), value }
    })
  }

  shops(count: number): TestRecord[] {
    return Array.from({ length: count }, () => {
      const number = this.#int(12)
      const id = `s${number}`
      const value = this.#int(5) === 0 ? null : { id, city: `city ${this.#int(5)}` }
      if (value === null) this.truth.shops.delete(id)
      else this.truth.shops.set(id, value)
      return { partition: number % PARTITIONS, key: id, value }
    })
  }

  /** Debezium's events, without tombstones. */
  members(count: number): TestRecord[] {
    const { members } = this.truth
    return Array.from({ length: count }, () => {
      const id = this.#int(40)
      const known = members.get(id)
      const record = (op: string, after: object | null) => ({ key: JSON.stringify({ id }), value: event(op, after) })
      if (known !== undefined && this.#int(4) === 0) {
        members.delete(id)
        return record('d', null)
      }
      const keepsBio = known !== undefined && this.#int(2) === 0
      const row = { id, team: `team ${this.#int(4)}`, bio: keepsBio ? known.bio : `bio ${this.#sequence++}` }
      members.set(id, row)
      return record(known === undefined ? 'c' : 'u', keepsBio ? { ...row, bio: UNCHANGED } : row)
    })
  }

  truncateMembers(): TestRecord[] {
    this.truth.members.clear()
    return [{ value: event('t', null) }]
  }

  payments(count: number, { id, scale, hasAmount, hasNote }: PaymentSchema): TestRecord[] {
    return Array.from({ length: count }, () => {
      const [account, unscaled] = [`a${this.#int(8)}`, this.#int(1_000_000)]
      this.truth.payments.push({ account, amount: hasAmount ? decimalText(unscaled, scale) : null })
      const fields = [
        Buffer.from(account),
        ...(hasAmount ? [int32(unscaled)] : []),
        ...(hasNote ? [Buffer.from('x')] : [])
      ]
      // In Avro, a short string or decimal is twice its length, followed by its bytes.
      const encoded = fields.flatMap((bytes) => [Buffer.of(2 * bytes.length), bytes])
      return { partition: this.#int(PARTITIONS), value: Buffer.concat([Buffer.of(0), int32(id), ...encoded]) }
    })
  }
}

const event = (op: string, after: object | null) => ({ before: null, after, source: { table: 'members' }, op })

function decimalText(unscaled: number, scale: number): string {
  const digits = String(unscaled).padStart(scale + 1, '0')
  return scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
