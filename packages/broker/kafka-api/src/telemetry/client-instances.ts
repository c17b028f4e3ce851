import { ErrorCode } from '@gregor/protocol'
import type { RequestedMetrics } from './subscription.ts'

interface Instance {
  /** The version of the subscriptions. `requested` is recomputed when this version is out of date. */
  readonly epoch: number
  readonly requested: RequestedMetrics
  requestedMs: number
  pushedMs: number
  /** True if the client has requested its subscription and has not pushed metrics since then. */
  mayPush: boolean
  /** True if the last push was rejected. The client must fetch its subscription again, and may do so immediately. */
  mustResubscribe: boolean
  terminating: boolean
}

export interface PushRequest {
  readonly instanceId: string
  readonly subscriptionId: number
  readonly terminating: boolean
  readonly epoch: number
  readonly nowMs: number
}

/** A client is considered gone if it has not pushed metrics for this many intervals. */
const MISSED_PUSHES_MAX = 3
const EXPIRY_MS_MIN = 60_000

/**
 * Tracks when each KIP-714 client may send its next request. A client must wait one interval between requests. There
 * are two exceptions: the first push after the client gets a subscription, and the first request after a rejected push.
 * If there are too many clients, the least recently seen ones are evicted.
 */
export class ClientInstances {
  readonly #instances = new Map<string, Instance>()
  readonly #countMax: number
  readonly #onGone: (instanceId: string) => void

  constructor(options: { readonly countMax: number; readonly onGone: (instanceId: string) => void }) {
    this.#countMax = options.countMax
    this.#onGone = options.onGone
  }

  get size(): number {
    return this.#instances.size
  }

  /** Returns the metrics that the client must push, or an error code if the request arrives too early. */
  subscribe(
    instanceId: string,
    find: () => RequestedMetrics,
    { epoch, nowMs }: { readonly epoch: number; readonly nowMs: number }
  ): RequestedMetrics | number {
    const instance = this.#find(instanceId, find, epoch)
    const early = nowMs - Math.max(instance.requestedMs, instance.pushedMs) < instance.requested.pushIntervalMs
    if (early && !instance.mustResubscribe) return ErrorCode.THROTTLING_QUOTA_EXCEEDED
    instance.requestedMs = nowMs
    instance.mustResubscribe = false
    instance.mayPush = true
    return instance.requested
  }

  /** Returns 0 if the push is accepted, otherwise the error code for the response. */
  push({ instanceId, subscriptionId, terminating, epoch, nowMs }: PushRequest, find: () => RequestedMetrics): number {
    const instance = this.#find(instanceId, find, epoch)
    if (instance.terminating) return ErrorCode.INVALID_REQUEST
    const { pushIntervalMs } = instance.requested
    const inTime = instance.mayPush || nowMs - instance.pushedMs >= pushIntervalMs
    if (!inTime && !terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED
    instance.pushedMs = nowMs
    instance.mayPush = false
    instance.terminating = terminating
    if (subscriptionId === instance.requested.subscriptionId) return ErrorCode.NONE
    instance.mustResubscribe = true
    return ErrorCode.UNKNOWN_SUBSCRIPTION_ID
  }

  /** Notes that a push was rejected. The client may then request its subscription again immediately. */
  refused(instanceId: string): void {
    const instance = this.#instances.get(instanceId)
    if (instance !== undefined) instance.mustResubscribe = true
  }

  expire(nowMs: number): void {
    for (const [instanceId, { requestedMs, pushedMs, terminating, requested }] of this.#instances) {
      const timeoutMs = terminating
        ? EXPIRY_MS_MIN
        : Math.max(requested.pushIntervalMs * MISSED_PUSHES_MAX, EXPIRY_MS_MIN)
      if (nowMs - Math.max(requestedMs, pushedMs) >= timeoutMs) this.#forget(instanceId)
    }
  }

  #find(instanceId: string, find: () => RequestedMetrics, epoch: number): Instance {
    const known = this.#instances.get(instanceId)
    // Keep the map ordered by the time at which each client was last seen.
    this.#instances.delete(instanceId)
    const instance = known?.epoch === epoch ? known : newInstance(epoch, find(), known)
    this.#instances.set(instanceId, instance)
    if (this.#instances.size > this.#countMax) this.#forget(this.#instances.keys().next().value!)
    return instance
  }

  #forget(instanceId: string): void {
    this.#instances.delete(instanceId)
    this.#onGone(instanceId)
  }
}

/** After a client's subscription changes, the client may immediately request its subscription again or push metrics. */
function newInstance(epoch: number, requested: RequestedMetrics, known: Instance | undefined): Instance {
  const never = Number.NEGATIVE_INFINITY
  const terminating = known?.terminating ?? false
  return { epoch, requested, requestedMs: never, pushedMs: never, mayPush: true, mustResubscribe: true, terminating }
}
