import type { ApiName, ErrorCode } from '@gregor/protocol'

/** Selects the requests that a fault affects. A request must match all of the given fields. */
export interface FaultScope {
  /** If set, the fault affects only this topic. The rest of the request is handled normally. */
  readonly topic?: string
  /** If set, the fault affects only this partition of `topic`. */
  readonly partition?: number
  /** If set, the fault affects only requests to this broker. */
  readonly broker?: number
  /** If set, the fault affects only requests with this client id. */
  readonly clientId?: string
  /** Number of requests to affect. Defaults to 1. */
  readonly times?: number
}

export interface Fault {
  readonly description: string
  /** The number of requests that the fault has affected so far. */
  readonly struck: number
  /** The number of remaining requests that the fault will affect. */
  readonly left: number
  /** Cancels the fault, so that it affects no further requests. */
  cancel(): void
}

export type Effect =
  | { readonly kind: 'error'; readonly code: ErrorCode }
  | { readonly kind: 'delay'; readonly delayMs: number }
  /** If `served` is set, the request takes effect but the client gets no response. */
  | { readonly kind: 'disconnect'; readonly served: boolean }

export class PlannedFault implements Fault {
  readonly api: ApiName
  readonly effect: Effect
  readonly scope: FaultScope
  readonly description: string
  struck = 0
  left: number

  constructor(options: {
    readonly api: ApiName
    readonly effect: Effect
    readonly scope: FaultScope
    readonly description: string
  }) {
    this.api = options.api
    this.effect = options.effect
    this.scope = options.scope
    this.description = options.description
    this.left = options.scope.times ?? 1
  }

  cancel(): void {
    this.left = 0
  }

  awaits(request: { readonly api: string; readonly broker: number; readonly clientId: string }): boolean {
    const { broker = request.broker, clientId = request.clientId } = this.scope
    return this.left > 0 && this.api === request.api && broker === request.broker && clientId === request.clientId
  }

  /** Uses up one occurrence of the fault. Returns false if concurrent requests have already used every occurrence. */
  trigger(): boolean {
    if (this.left === 0) return false
    this.left--
    this.struck++
    return true
  }

  readonly selects = (topic: string, partition: number | undefined): boolean => {
    const { topic: wantedTopic = topic, partition: wanted = partition } = this.scope
    return topic === wantedTopic && (partition === undefined || partition === wanted)
  }
}
