/** Something that a problem hurts, or that causes it. Each has a page. */
export type ProblemSubject =
  | { readonly type: 'partition'; readonly topic: string; readonly partition: number }
  | { readonly type: 'group'; readonly group: string }
  | { readonly type: 'broker'; readonly broker: number }
  | { readonly type: 'quorum' | 'transactions' }

export interface ClusterProblem {
  /** The same as long as the problem lasts. */
  readonly id: string
  readonly severity: 'critical' | 'warning'
  readonly title: string
  /** The cause, and who is hurt. */
  readonly detail: string
  readonly sinceMs: number
  /** False when `sinceMs` is only when the console first saw it. */
  readonly isSinceKnown: boolean
  /** The first one explains why. */
  readonly subjects: readonly ProblemSubject[]
  readonly moreSubjects: number
  readonly nextStep: string
  /** The name of a page in docs/runbooks. */
  readonly runbook: string | null
}

/** A check that found nothing wrong, with its proof, or why it could not be made. */
export interface ClusterCheck {
  readonly name: 'Partitions' | 'Brokers' | 'Quorum' | 'Disks' | 'Groups' | 'Transactions'
  readonly state: 'passed' | 'unknown'
  readonly text: string
}

export type TrendName = 'bytesIn' | 'bytesOut' | 'produceP99' | 'lagSeconds'

export interface OverviewAnswer {
  /** Worst first. */
  readonly problems: readonly ClusterProblem[]
  readonly checks: readonly ClusterCheck[]
  readonly counts: { readonly brokers: number; readonly topics: number; readonly partitions: number }
  /** Of the whole cluster, every 10 s. Null without the right to describe it. */
  readonly trends: Readonly<Record<TrendName, readonly (number | null)[]>> | null
}

export type ChartName = TrendName | 'recordsIn' | 'replicationIn' | 'busy' | 'memory'

export interface ChartsAnswer {
  readonly timesMs: readonly number[]
  readonly brokers: readonly { readonly id: number; readonly series: Readonly<Record<ChartName, (number | null)[]>> }[]
}
