import type { BrokerConfigValues } from '@gregor/config'

export type ConnectionLimits = Pick<
  BrokerConfigValues,
  'max.connections' | 'max.connections.per.ip' | 'max.connections.per.ip.overrides' | 'max.connection.creation.rate'
>

export interface Delay {
  readonly delayMs: number
  /** If set, the connection is closed after the delay. Closing it sooner would only cause the client to reconnect. */
  readonly held?: true
}

/** The decision about a new connection: either the limit that it exceeded, or how long to delay it. */
export type Admission =
  | { readonly refusedBy: keyof ConnectionLimits | 'max.connections of this listener' | 'open files' }
  | Delay

const SECOND = 1000

/** Limits the rate of new connections. */
export class CreationRate {
  /** The time at which the average connection rate drops back to the limit, given the connections accepted so far. */
  #paidUntilMs = 0

  /** Allows a burst of one second's worth of connections, then delays new ones. A rate of 0 is treated as 1. */
  delayMs(perSecond: number, nowMs: number): number {
    const costMs = SECOND / Math.max(perSecond, 1)
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs) + costMs
    return Math.max(this.#paidUntilMs - nowMs - SECOND, 0)
  }
}

/** Counts the connections across all of a broker's listeners, and decides whether to accept a new connection. */
export class ConnectionQuota {
  readonly #limits: () => ConnectionLimits
  readonly #descriptors: number
  readonly #holdMs: (address: string) => number
  readonly #perAddress = new Map<string, number>()
  readonly #rate = new CreationRate()
  #count = 0

  /**
   * `limits` is called for each connection, because the limits are dynamic. `descriptors` is the number of file
   * descriptors available for connections. `holdMs` counts a connection against the rate limit of its address. If that
   * limit is exceeded, `holdMs` returns how long to delay the connection.
   */
  constructor(limits: () => ConnectionLimits, descriptors = Infinity, holdMs: (address: string) => number = () => 0) {
    this.#limits = limits
    this.#descriptors = descriptors
    this.#holdMs = holdMs
  }

  /** Whether connections are being refused because the process has run out of file descriptors. */
  get isOutOfDescriptors(): boolean {
    return this.#count >= this.#descriptors
  }

  /**
   * Admits or refuses a connection. An admitted connection is counted until `release` is called. If `isExempt` is set,
   * broker-wide limits do not apply.
   */
  admit(address: string, nowMs: number, isExempt = false): Admission {
    const limits = this.#limits()
    if (!isExempt && this.#count >= limits['max.connections']) return { refusedBy: 'max.connections' }
    if (this.isOutOfDescriptors) return { refusedBy: 'open files' }
    const fromAddress = this.#perAddress.get(address) ?? 0
    const own = overrideOf(limits['max.connections.per.ip.overrides'], address)
    if (fromAddress >= (own ?? limits['max.connections.per.ip'])) {
      return { refusedBy: own === undefined ? 'max.connections.per.ip' : 'max.connections.per.ip.overrides' }
    }
    this.#count++
    this.#perAddress.set(address, fromAddress + 1)
    const holdMs = this.#holdMs(address)
    if (holdMs > 0) return { delayMs: holdMs, held: true }
    return { delayMs: isExempt ? 0 : this.#rate.delayMs(limits['max.connection.creation.rate'], nowMs) }
  }

  release(address: string): void {
    this.#count--
    const left = (this.#perAddress.get(address) ?? 1) - 1
    if (left === 0) this.#perAddress.delete(address)
    else this.#perAddress.set(address, left)
  }
}

/** Finds an address's limit in `address:count,…`. IPv6 addresses may be in brackets. */
function overrideOf(overrides: string, address: string): number | undefined {
  if (overrides === '') return undefined
  for (const entry of overrides.split(',')) {
    const colon = entry.lastIndexOf(':')
    if (entry.slice(0, colon).replaceAll(/[[\]\s]/g, '') === address) return Number(entry.slice(colon + 1))
  }
  return undefined
}
