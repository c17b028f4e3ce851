import type { Clock } from '@gregor/base'
import { type EntityQuotas, type QuotaClient, type QuotaKey, QuotaRules } from '@gregor/metadata'
import { type QuotaWindows, RecentUse } from './recent-use.ts'
import { RecentWaits } from './recent-waits.ts'

interface Account {
  readonly used: RecentUse
  readonly waits: RecentWaits
}

export interface AccountState {
  /** See `ClientQuota`. */
  readonly sharedBy: string
  readonly perSecond: number
  /** The average of recent throttle times, in milliseconds. */
  readonly waitMs: number
}

/** The largest throttle time that fits in a response. */
const WAIT_MS_MAX = 2 ** 31 - 1

/** Enforces one kind of quota on this broker. */
export class ClientLimits {
  readonly #key: QuotaKey
  readonly #clock: Clock
  readonly #windows: QuotaWindows
  #rules: QuotaRules
  readonly #accounts = new Map<string, Account>()
  #sweptMs = 0

  constructor(key: QuotaKey, clock: Clock, windows: QuotaWindows) {
    this.#key = key
    this.#clock = clock
    this.#windows = windows
    this.#rules = new QuotaRules([], key)
  }

  get isSet(): boolean {
    return !this.#rules.isEmpty
  }

  /** Replaces the quotas. Usage that was already recorded counts against the new quotas. */
  limit(quotas: Iterable<EntityQuotas>): void {
    this.#rules = new QuotaRules(quotas, this.#key)
  }

  /** Records a client's usage. Returns the throttle time in milliseconds. */
  use(client: QuotaClient, amount: number): number {
    const quota = this.#rules.find(client)
    if (quota === undefined) return 0
    const nowMs = this.#clock.monotonicMs()
    const account = this.#accountOf(quota.sharedBy, nowMs)
    account.used.add(amount, nowMs)
    return this.#wait(account, account.used.waitMs(quota.limit, nowMs), nowMs)
  }

  /**
   * Counts usage against a client's quota in advance, unless the client must be throttled first. A client with no
   * recent usage is allowed to exceed the burst size, because otherwise a request that is larger than the burst size
   * could never succeed.
   */
  tryUse(client: QuotaClient, amount: number): number {
    const quota = this.#rules.find(client)
    if (quota === undefined) return 0
    const nowMs = this.#clock.monotonicMs()
    const account = this.#accountOf(quota.sharedBy, nowMs)
    const waitMs = account.used.waitMs(quota.limit, nowMs, Math.min(amount, this.#burst(quota.limit)))
    if (waitMs === 0) account.used.add(amount, nowMs)
    return this.#wait(account, waitMs, nowMs)
  }

  /** Updates the metrics with a throttle time that was computed elsewhere. */
  noteWait(client: QuotaClient, waitMs: number): void {
    const quota = this.#rules.find(client)
    if (quota === undefined) return
    const nowMs = this.#clock.monotonicMs()
    this.#accountOf(quota.sharedBy, nowMs).waits.add(waitMs, nowMs)
  }

  /** Returns the largest burst that a previously idle client is allowed before it is throttled. */
  most(client: QuotaClient): number {
    const quota = this.#rules.find(client)
    return quota === undefined ? Infinity : this.#burst(quota.limit)
  }

  *accounts(): Generator<AccountState> {
    const nowMs = this.#clock.monotonicMs()
    this.#sweep(nowMs)
    for (const [sharedBy, { used, waits }] of this.#accounts) {
      yield { sharedBy, perSecond: used.perSecond(nowMs), waitMs: waits.averageMs(nowMs) }
    }
  }

  #burst(limit: number): number {
    const { count, lengthMs } = this.#windows
    return (limit * Math.max(count - 1, 1) * lengthMs) / 1000
  }

  #wait({ waits }: Account, fullMs: number, nowMs: number): number {
    const waitMs = Math.min(fullMs, WAIT_MS_MAX)
    waits.add(waitMs, nowMs)
    return waitMs
  }

  #accountOf(sharedBy: string, nowMs: number): Account {
    let account = this.#accounts.get(sharedBy)
    if (account === undefined) {
      if (nowMs - this.#sweptMs >= this.#windows.count * this.#windows.lengthMs) this.#sweep(nowMs)
      account = { used: new RecentUse(this.#windows), waits: new RecentWaits(this.#windows) }
      this.#accounts.set(sharedBy, account)
    }
    return account
  }

  /**
   * Removes idle accounts, because clients can use any number of client ids. This is safe because an idle account
   * behaves like a new one.
   */
  #sweep(nowMs: number): void {
    this.#sweptMs = nowMs
    for (const [sharedBy, { used, waits }] of this.#accounts) {
      if (used.isOver(nowMs) && waits.isOver(nowMs)) this.#accounts.delete(sharedBy)
    }
  }
}
