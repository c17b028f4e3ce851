import type { Logger } from '@gregor/base'
import { Violation } from '../types.ts'
import type { SimCluster } from '../world/sim-cluster.ts'
import type { DrawOptions } from './draw.ts'

export interface RunOptions extends DrawOptions {
  readonly onTrace?: (line: string) => void
  /** Receives the nodes' log output. By default, the output is discarded. */
  readonly logger?: (clock: () => number) => Logger
}

export interface RunReport {
  readonly seed: number
  readonly failure: { readonly invariant: string; readonly message: string } | undefined
  /** The last faults, restarts and outcomes before the run ended. */
  readonly notes: readonly string[]
  readonly traceHash: string
  readonly simulatedMs: number
  readonly events: number
  readonly faults: ReadonlyMap<string, number>
  /** Client statistics, such as the number of acknowledged records. */
  readonly counts: ReadonlyMap<string, number>
}

export function reportOf(
  { seed, watch: { failure }, trace, time }: SimCluster,
  statistics: Pick<RunReport, 'faults' | 'counts'>
): RunReport {
  return {
    seed,
    failure: failure && {
      invariant: failure instanceof Violation ? failure.invariant : failure.name,
      message: failure instanceof Violation ? failure.message : (failure.stack ?? failure.message)
    },
    notes: trace.notes,
    traceHash: trace.digest(),
    simulatedMs: time.nowMs,
    events: time.executed,
    ...statistics
  }
}
