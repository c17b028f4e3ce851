import type { ApiName, ErrorCode } from '@gregor/protocol'

/** Which requests a fault strikes: the next ones that fit everything that is given. */
export interface FaultScope {
  /** Only what concerns this topic; the rest of such a request is served. */
  readonly topic?: string
  /** Only this partition of `topic`. */
  readonly partition?: number
  /** Only requests to this broker. */
  readonly broker?: number
  /** Only requests of clients with this client id. */
  readonly clientId?: string
  /** How many requests it strikes; default 1. */
  readonly times?: number
}

/** A planned fault. */
export interface Fault {
  /** What was planned, in words. */
  readonly description: string
  /** Requests that it has struck so far. */
  readonly struck: number
  /** Requests that it will still strike. */
  readonly left: number
  /** It strikes no more. */
  cancel(): void
}

/** What becomes of a request that is struck. */
export type Effect =
  | { readonly kind: 'error'; readonly code: ErrorCode }
  | { readonly kind: 'delay'; readonly delayMs: number }
  /** `served`: the request takes effect, and the client does not learn of it. */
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

  /** Whether it may strike a request of this kind. */
  awaits(request: { readonly api: string; readonly broker: number; readonly clientId: string }): boolean {
    const { broker = request.broker, clientId = request.clientId } = this.scope
    return this.left > 0 && this.api === request.api && broker === request.broker && clientId === request.clientId
  }

  /** False = others were quicker. */
  strike(): boolean {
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
