import type { LogIdentity } from '@gregor/log'

export type Activity = 'list' | 'upload' | 'delete' | 'read'

export interface TierProblem {
  readonly activity: Activity
  /** Names the cause, and what to do. */
  readonly message: string
  /** When it first failed, in milliseconds since 1970. */
  readonly sinceMs: number
}

interface Backlog {
  readonly segments: number
  readonly bytes: number
}

/** Where the records of a tiered partition are, as its leader knows it. */
export interface TierReport extends LogIdentity {
  readonly logStartOffset: number
  readonly localStartOffset: number
  /** The first offset that the bucket lacks. */
  readonly tierEndOffset: number
  readonly logEndOffset: number
  readonly localBytes: number
  /** Undefined until this leader has listed the bucket. */
  readonly remote: { readonly objects: number; readonly bytes: number } | undefined
  /** Closed segments that the bucket lacks. */
  readonly toUpload: Backlog
  readonly toDelete: Backlog
  /** When this leader last uploaded a segment. */
  readonly uploadedMs: number | undefined
  readonly problems: readonly TierProblem[]
}
