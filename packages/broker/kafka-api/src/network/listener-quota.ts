import { type Admission, type ConnectionLimits, type ConnectionQuota, CreationRate } from './connection-quota.ts'

export type ListenerLimits = Partial<Pick<ConnectionLimits, 'max.connections' | 'max.connection.creation.rate'>>

/** Counts one listener's connections. The listener's limits apply in addition to the broker's (KIP-402, KIP-612). */
export class ListenerQuota {
  readonly #all: ConnectionQuota
  readonly #limits: () => ListenerLimits
  readonly #isExempt: boolean
  readonly #rate = new CreationRate()
  #count = 0

  /** `isExempt` exempts this listener from the broker-wide limits, so that operators can still connect. */
  constructor(all: ConnectionQuota, limits: () => ListenerLimits = () => ({}), isExempt = false) {
    this.#all = all
    this.#limits = limits
    this.#isExempt = isExempt
  }

  /** Counts a new connection, unless the connection is rejected. Call `release` when the connection closes. */
  admit(address: string, nowMs: number): Admission {
    const { 'max.connections': most = Infinity, 'max.connection.creation.rate': perSecond } = this.#limits()
    if (this.#count >= most) return { refusedBy: 'max.connections of this listener' }
    const admission = this.#all.admit(address, nowMs, this.#isExempt)
    if ('refusedBy' in admission) return admission
    this.#count++
    if (admission.held === true || perSecond === undefined) return admission
    return { delayMs: Math.max(admission.delayMs, this.#rate.delayMs(perSecond, nowMs)) }
  }

  release(address: string): void {
    this.#count--
    this.#all.release(address)
  }
}
