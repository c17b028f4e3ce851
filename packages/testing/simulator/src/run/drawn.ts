import type { FaultRates } from '../faults/rates.ts'
import type { WorkloadDraw } from '../workloads/all-workloads.ts'
import type { NetworkProfile } from '../world/network.ts'
import type { SiteLayout } from '../world/sim-cluster.ts'
import type { DiskProfile } from '../world/sim-disk.ts'
import type { ClockError } from '../world/sim-process.ts'

export interface Distance {
  readonly nodes: readonly [number, number]
  readonly oneWayMs: number
}

export interface Draw extends WorkloadDraw {
  /** The number of nodes that start at the beginning of the run. */
  readonly nodeCount: number
  /** How many of those nodes are voters. By default, all of them are, unless `sites` is set. */
  readonly voterCount?: number
  /** If set, an additional non-voting broker starts this long after the faults begin. */
  readonly addedAfterMs?: number
  /** Set if the nodes are in several sites. Only the first node of each site is then a voter. */
  readonly sites?: SiteLayout
  readonly distances?: readonly Distance[]
  readonly network: NetworkProfile
  readonly disk: DiskProfile
  readonly faults: FaultRates
  /** Whether slow processes are the only fault. */
  readonly calm: boolean
  /** How long clients run before the faults begin, in simulated time. */
  readonly warmUpMs: number
  /** How many times the cluster is restored from a backup after the warm-up. Undefined means never. */
  readonly restores?: number
  /** Simulated duration of the fault phase. */
  readonly safetyMs: number
  readonly properties: readonly string[]
  readonly clockErrors: readonly ClockError[]
  readonly logDirs: readonly string[]
}
