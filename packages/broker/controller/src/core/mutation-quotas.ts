import type { BrokerConfigValues } from '@gregor/config'
import {
  allQuotas,
  type ClientQuota,
  type MetadataRecord,
  type MetadataStore,
  principalParts,
  QUOTA_RESOURCE_TYPE,
  QuotaRules
} from '@gregor/metadata'
import { ApiKey, ErrorCode } from '@gregor/protocol'

/** The APIs whose clients are limited, with the first version that can refuse a topic because of that. */
const strictVersions: ReadonlyMap<number, number> = new Map([
  [ApiKey.CreateTopics, 6],
  [ApiKey.DeleteTopics, 5],
  [ApiKey.CreatePartitions, 3]
])

/** A forwarded request, and the client that sent it. */
export interface MutationRequest {
  readonly apiKey: number
  readonly apiVersion: number
  readonly principal: string
  readonly clientId: string
}

/**
 * How many partitions clients may create and delete in a second (`controller_mutation_rate`, KIP-599). As in Kafka, the active
 * controller counts them in token buckets, and a new one starts anew.
 */
export class MutationQuotas {
  readonly #image: MetadataStore
  /** A client that has changed nothing for so long may change as much as in this time at once. */
  readonly #burstMs: number
  /** Undefined after a change, until the next request. */
  #rules: QuotaRules | undefined
  /** When the rate has made up for all changes, by who shares a quota. */
  readonly #paidMs = new Map<string, number>()

  constructor(
    image: MetadataStore,
    settings: Pick<BrokerConfigValues, 'controller.quota.window.num' | 'controller.quota.window.size.seconds'>
  ) {
    this.#image = image
    this.#burstMs = settings['controller.quota.window.num'] * settings['controller.quota.window.size.seconds'] * 1000
  }

  /** These records are replayed. */
  noteChanges(records: readonly MetadataRecord[]): void {
    const isQuota = (record: MetadataRecord): boolean =>
      record.type === 'config' && record.resourceType === QUOTA_RESOURCE_TYPE
    if (records.some(isQuota)) this.#rules = undefined
  }

  /** What a request may change; undefined = as much as it wants. */
  allowanceOf({ apiKey, apiVersion, principal, clientId }: MutationRequest): MutationAllowance | undefined {
    const strictVersion = strictVersions.get(apiKey)
    if (strictVersion === undefined) return undefined
    this.#rules ??= new QuotaRules(allQuotas(this.#image), 'controller_mutation_rate')
    const quota = this.#rules.find({ user: principalParts(principal).name, clientId })
    if (quota === undefined) return undefined
    const isStrict = apiVersion >= strictVersion
    return new MutationAllowance(isStrict, (change) => this.#take(quota, { ...change, isStrict }))
  }

  /** Counts partitions, unless the client must wait before. Returns for how many milliseconds it must wait. */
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

  /** Clients may use any number of client ids. */
  #forgetPaid(nowMs: number): void {
    for (const [sharedBy, paidMs] of this.#paidMs) if (paidMs <= nowMs) this.#paidMs.delete(sharedBy)
  }
}

/** Partitions that are created or deleted together. */
interface Change {
  readonly partitions: number
  readonly nowMs: number
}

/** The longest wait that a response can name. */
const WAIT_MS_MAX = 2 ** 31 - 1

/** What one request may change. */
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
   * Counts a change. It is refused when the quota was exceeded before. Old clients do not know that error: their changes are
   * made, and they wait afterwards.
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
