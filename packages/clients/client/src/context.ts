import type { Clock } from '@gregor/base'
import type { Cluster } from './cluster.ts'

/** The services that producers and consumers need from the program that runs them. */
export interface ClientContext {
  readonly cluster: Cluster
  readonly clock: Clock
  /** Resolves after `delayMs`, or earlier if `until` aborts. `until` defaults to `stopping`. */
  readonly pause: (delayMs: number, until?: AbortSignal) => Promise<void>
  /** How long to retry while a leader or coordinator is unavailable. Defaults to 30 seconds. */
  readonly retryTimeoutMs?: number
  /** Returns a unique id in Kafka's 22-character UUID format. */
  readonly newId: () => string
  /** Aborted when the caller stops the work, for example with SIGINT or by closing an HTTP connection. */
  readonly stopping: AbortSignal
  /** Reports a condition that is not a failure, such as a long wait for a coordinator. */
  readonly remark: (line: string) => void
}
