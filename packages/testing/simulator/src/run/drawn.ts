import type { FaultRates } from '../faults/rates.ts'
import type { WorkloadDraw } from '../workloads/all-workloads.ts'
import type { NetworkProfile } from '../world/network.ts'
import type { DiskProfile } from '../world/sim-disk.ts'
import type { ClockError } from '../world/sim-process.ts'

/** Two nodes between which all messages take longer. */
export interface Distance {
  readonly nodes: readonly [number, number]
  readonly oneWayMs: number
}

/** Everything that is decided before a run begins. */
export interface Draw extends WorkloadDraw {
  /** The voters, which all start at the beginning. */
  readonly nodeCount: number
  /** One more broker, which is no voter, starts this long after the faults have begun; undefined = none does. */
  readonly addedAfterMs?: number
  readonly distances?: readonly Distance[]
  readonly network: NetworkProfile
  readonly disk: DiskProfile
  readonly faults: FaultRates
  /** No trouble but slow processes. */
  readonly calm: boolean
  /** Simulated time in which clients work before the faults begin. */
  readonly warmUpMs: number
  /** How often the cluster is restored from a backup, after the warm-up. Undefined = never. */
  readonly restores?: number
  /** Simulated time with faults. */
  readonly safetyMs: number
  readonly properties: readonly string[]
  readonly clockErrors: readonly ClockError[]
  /** `log.dirs` of every node. */
  readonly logDirs: readonly string[]
}
