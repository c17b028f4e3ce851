import type { HealthFinding } from '@gregor/admin/health'

export interface ClusterFinding extends HealthFinding {
  readonly firstSeenMs: number
}

export type TrendName = 'bytesIn' | 'bytesOut' | 'produceP99' | 'lagSeconds'

export interface OverviewResponse {
  /** The findings that need attention, worst first. Each cause precedes its consequences. */
  readonly problems: readonly ClusterFinding[]
  /** Contains advice, as well as findings that are still pending. */
  readonly remarks: readonly ClusterFinding[]
  /** The checks that passed or were incomplete. `text` is either a summary or the reason why a check was incomplete. */
  readonly checks: readonly { readonly name: string; readonly state: 'passed' | 'unknown'; readonly text: string }[]
  readonly counts: { readonly brokers: number; readonly topics: number; readonly partitions: number }
  /** Cluster-wide samples at 10 s intervals. Null if the caller is not allowed to describe the cluster. */
  readonly trends: Readonly<Record<TrendName, readonly (number | null)[]>> | null
}

export type ChartName = TrendName | 'recordsIn' | 'replicationIn' | 'busy' | 'memory'

export interface ChartsResponse {
  readonly timesMs: readonly number[]
  readonly brokers: readonly { readonly id: number; readonly series: Readonly<Record<ChartName, (number | null)[]>> }[]
}
