import type { SeededRandom } from '@gregor/simulator'
import type { LocalClusterLayout } from '@gregor/server'
import type { TestCluster } from '../../support/brokers/cluster.ts'
import type { Cause } from '../../support/brokers/health-watch.ts'
import type { Observer } from '../faults/observer.ts'

export interface Trial {
  readonly random: SeededRandom
  /** Resolves when a new batch has been acknowledged in every partition, or when the timeout expires. */
  readonly writesGoOn: (timeoutMs: number) => Promise<void>
  /** True if the run checks the health engine. */
  readonly isWatched: boolean
  /**
   * Keeps a fault in place for `durationMs`. If `isWatched` is true, the fault instead stays until the health engine
   * has reported `cause`.
   */
  readonly hold: (cause: Cause, durationMs?: number) => Promise<void>
}

/**
 * A temporary fault. When `strike` resolves, all brokers are running and connected again, but they may not be in sync
 * yet.
 */
export interface Fault {
  readonly kind: string
  strike(trial: Trial): Promise<void>
}

/** The environment of a run: three brokers and the faults that can be injected into them. */
export interface Site {
  /** The brokers' addresses for clients and administrators. */
  readonly layout: LocalClusterLayout
  readonly bootstrap: string
  readonly output: TestCluster['output']
  /** The kinds of faults that this environment does not support, each with a reason. */
  readonly left: readonly string[]
  isRunning(id: number): boolean
  /** Resolves when every running broker reports that it is ready. */
  ready(timeoutMs: number): Promise<void>
  /** Returns the id of a node's metadata directory. */
  directoryId(id: number): Promise<string>
  /** Returns the supported faults. `complain` is called when a broker exits unexpectedly. */
  faults(observer: Observer, complain: (message: string) => void): readonly Fault[]
  /** Returns whether fault injection may start. */
  prepared(): boolean
  /** Shuts down all brokers cleanly. Returns a function that maps a broker id to its data directory. */
  stop(): Promise<(id: number) => string>
  /** Stops the brokers and deletes their data. */
  dispose(): Promise<void>
}
