import type { Logger } from '@gregor/base'
import type { Route } from '@gregor/http'
import type { Wiring } from '../http/wiring.ts'
import type { PrometheusMetrics } from '../io/monitoring/prometheus.ts'
import type { RunningNode } from '../node/node.ts'

export interface ServiceContext {
  /** The node has opened its logs, but may not be serving clients yet. */
  readonly node: RunningNode
  readonly metrics: PrometheusMetrics
  readonly logger: Logger
}

/** A feature that runs on top of a broker, such as the schema registry or the console. */
export interface Service<State = unknown> {
  /** The heading of the service's section in the HTTP reference, if it has routes. */
  readonly title?: string
  readonly introduction?: string
  /** This is not called until an HTTP request arrives. Implementations should load their code with `import()`. */
  operations?(wiring: Wiring): Promise<readonly Route[]>
  /** Starts background work. This runs whenever a node starts, so it should load as little code as possible. */
  start?(context: ServiceContext): State
  /** Called while the node is still serving requests. */
  stop?(state: State): void | Promise<void>
}

export class RunningServices {
  readonly #states = new Map<Service, unknown>()

  constructor(services: readonly Service[], context: ServiceContext) {
    for (const service of services) this.#states.set(service, service.start?.(context))
  }

  stateOf<State>(service: Service<State>): State {
    return this.#states.get(service) as State
  }

  /** Stops the services in reverse order, because a service may depend on those that were started before it. */
  async stop(): Promise<void> {
    for (const [service, state] of [...this.#states].toReversed()) await service.stop?.(state)
  }
}
