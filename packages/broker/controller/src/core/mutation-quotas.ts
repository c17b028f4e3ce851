import type { BrokerConfigValues } from '@gregor/config'
import {
  allQuotas,
  type ClientQuota,
  kindOf,
  kinds,
  type MetadataRecord,
  type MetadataStore,
  principalParts,
  QuotaRules
} from '@gregor/metadata'
import { ApiKey, ErrorCode } from '@gregor/protocol'

/** For each API that the quota covers, the first version in which the response can reject a topic. */
const strictVersions: ReadonlyMap<number, number> = new Map([
  [ApiKey.CreateTopics, 6],
  [ApiKey.DeleteTopics, 5],
  [ApiKey.CreatePartitions, 3]
])

export interface MutationRequest {
  readonly apiKey: number
  readonly apiVersion: number
  readonly principal: string
  readonly clientId: string
}

/**
 * Limits how many partitions clients may create and delete per second (`controller_mutation_rate`, KIP-599). As in
 * Kafka, the active controller tracks usage in token buckets. A controller failover resets the buckets.
 */
export class MutationQuotas {
  readonly #image: MetadataStore
  /** The burst window. A client that has been idle for this long may use the whole window's quota in one burst. */
  readonly #burstMs: number
  /** Cached rules. Undefined after a quota change, until the next request. */
  #rules: QuotaRules | undefined
  /** For each quota, the time at which its token bucket will be full again. */
  readonly #paidMs = new Map<string, number>()

  constructor(
    image: MetadataStore,
    settings: Pick<BrokerConfigValues, 'controller.quota.window.num' | 'controller.quota.window.size.seconds'>
  ) {
    this.#image = image
    this.#burstMs = settings['controller.quota.window.num'] * settings['controller.quota.window.size.seconds'] * 1000
  }

  noteChanges(records: readonly MetadataRecord[]): void {
    if (records.some((record) => kindOf(record) === kinds.quotas)) this.#rules = undefined
  }

  /** Returns the allowance for a request, or undefined if no limit applies. */
  allowanceOf({ apiKey, apiVersion, principal, clientId }: MutationRequest): MutationAllowance | undefined {
    const strictVersion = strictVersions.get(apiKey)
    if (strictVersion === undefined) return undefined
    this.#rules ??= new QuotaRules(allQuotas(this.#image), 'controller_mutation_rate')
    const quota = this.#rules.find({ user: principalParts(principal).name, clientId })
    if (quota === undefined) return undefined
    const isStrict = apiVersion >= strictVersion
    return new MutationAllowance(isStrict, (change) => this.#take(quota, { ...change, isStrict }))
  }

  /**
   * Counts the partitions against the quota, unless the client is already throttled. Returns the throttle time in ms.
   */
  #take(
    { limit, sharedBy }: ClientQuota,
    { partitions, nowMs, isStrict }: Change & { readonly isStrict: boolean }
  ): number {
    const paidMs = Math.max(this.#paidMs.get(sharedBy) ?? 0, nowMs)
    const waitMs = paidMs - nowMs - this.#burstMs
    if (isStrict && waitMs > 0) return waitMs
    const costMs = (partitions / limit) * 1000
    if (!this.#paidMs.has(sharedBy)) this.#forgetPaid(nowMs)
    this.#paidMs.set(sharedBy, paidMs + costMs)
    return isStrict ? 0 : Math.max(waitMs + costMs, 0)
  }

  /** Drops the token buckets that have refilled. This is necessary because the number of client ids is unbounded. */
  #forgetPaid(nowMs: number): void {
    for (const [sharedBy, paidMs] of this.#paidMs) if (paidMs <= nowMs) this.#paidMs.delete(sharedBy)
  }
}

interface Change {
  readonly partitions: number
  readonly nowMs: number
}

/** The maximum throttle time that fits into a response. */
const WAIT_MS_MAX = 2 ** 31 - 1

/** The mutation quota available to one request. */
export class MutationAllowance {
  readonly #isStrict: boolean
  readonly #take: (change: Change) => number
  #waitMs = 0

  constructor(isStrict: boolean, take: (change: Change) => number) {
    this.#isStrict = isStrict
    this.#take = take
  }

  /** How many milliseconds the client must wait after the response. */
  get waitMs(): number {
    return this.#waitMs
  }

  /**
   * Counts a change against the quota, or rejects the change if the quota has already been exceeded. Old clients do not
   * know the error code for this rejection, so the controller applies their changes and then throttles those clients.
   */
  take(change: Change): { readonly code: number; readonly message: string } | undefined {
    const waitMs = Math.min(Math.ceil(this.#take(change)), WAIT_MS_MAX)
    if (waitMs === 0) return undefined
    this.#waitMs = waitMs
    if (!this.#isStrict) return undefined
    const message = `The controller_mutation_rate quota is exceeded. Try again in ${waitMs} ms`
    return { code: ErrorCode.THROTTLING_QUOTA_EXCEEDED, message }
  }
}
