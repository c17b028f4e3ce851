import type { BrokerConfigValues } from '@gregor/config'

export type ConnectionLimits = Pick<
  BrokerConfigValues,
  'max.connections' | 'max.connections.per.ip' | 'max.connections.per.ip.overrides' | 'max.connection.creation.rate'
>

/** How long a new connection has to wait. */
export interface Delay {
  readonly delayMs: number
  /** It is closed after that: its address opens too many, and would open the next one at once. */
  readonly held?: true
}

/** The limit that refuses a new connection, or the delay of one that is counted. */
export type Admission =
  | { readonly refusedBy: keyof ConnectionLimits | 'max.connections of this listener' | 'open files' }
  | Delay

const SECOND = 1000

/** Spreads new connections over time. */
export class CreationRate {
  /** When the allowed rate has made up for the connections accepted so far. */
  #paidUntilMs = 0

  /** A burst of one second's worth is allowed; what exceeds the rate is delayed. A rate of 0 means one connection a second. */
  delayMs(perSecond: number, nowMs: number): number {
    const costMs = SECOND / Math.max(perSecond, 1)
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs) + costMs
    return Math.max(this.#paidUntilMs - nowMs - SECOND, 0)
  }
}

/** Counts the connections of all listeners of a broker, and decides whether another one is accepted. */
export class ConnectionQuota {
  readonly #limits: () => ConnectionLimits
  readonly #descriptors: number
  readonly #holdMs: (address: string) => number
  readonly #perAddress = new Map<string, number>()
  readonly #rate = new CreationRate()
  #count = 0

  /**
   * `limits` is called for each connection, because they can change while the broker runs. `descriptors`: how many connections
   * the process has file descriptors for. `holdMs` counts the connections of an address, and tells for how long to hold one that is
   * too many.
   */
  constructor(limits: () => ConnectionLimits, descriptors = Infinity, holdMs: (address: string) => number = () => 0) {
    this.#limits = limits
    this.#descriptors = descriptors
    this.#holdMs = holdMs
  }

  /** Whether connections are refused because the process has no file descriptors for them. */
  get isOutOfDescriptors(): boolean {
    return this.#count >= this.#descriptors
  }

  /**
   * Counts a connection unless it is refused: call `release` when it ends. `isSpared`: the limits for the whole broker do not
   * hold for it.
   */
  admit(address: string, nowMs: number, isSpared = false): Admission {
    const limits = this.#limits()
    if (!isSpared && this.#count >= limits['max.connections']) return { refusedBy: 'max.connections' }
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
    return { delayMs: isSpared ? 0 : this.#rate.delayMs(limits['max.connection.creation.rate'], nowMs) }
  }

  release(address: string): void {
    this.#count--
    const left = (this.#perAddress.get(address) ?? 1) - 1
    if (left === 0) this.#perAddress.delete(address)
    else this.#perAddress.set(address, left)
  }
}

/** The limit of one address in `address:count,…`; IPv6 may be in brackets. */
function overrideOf(overrides: string, address: string): number | undefined {
  if (overrides === '') return undefined
  for (const entry of overrides.split(',')) {
    const colon = entry.lastIndexOf(':')
    if (entry.slice(0, colon).replaceAll(/[[\]\s]/g, '') === address) return Number(entry.slice(colon + 1))
  }
  return undefined
}
