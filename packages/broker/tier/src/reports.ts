import type { LogIdentity } from '@gregor/log'
import { BucketError, type BucketFault } from './bucket.ts'

export type Activity = 'list' | 'upload' | 'delete' | 'read'

/** `other` is no fault that the bucket has told, such as a damaged object or local segment. */
export type TierCause = Exclude<BucketFault, 'exists'> | 'other'

/** Why the next closed segment is not in the bucket yet. `due` = nothing but the upload itself is lacking. */
export type UploadHold = 'due' | 'uncommitted' | 'copy-lag' | 'copy-disabled'

export interface TierProblem {
  readonly activity: Activity
  readonly cause: TierCause
  /** Names the cause, and what to do. */
  readonly message: string
  /** When it first failed, in milliseconds since 1970. */
  readonly sinceMs: number
}

export function problemOf(activity: Activity, error: Error, sinceMs: number): TierProblem {
  const cause = error instanceof BucketError && error.fault !== 'exists' ? error.fault : 'other'
  return { activity, cause, message: error.message, sinceMs }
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
  readonly toUpload: Backlog & {
    /** Undefined = there are none. */
    readonly hold: UploadHold | undefined
    /** Since when this leader has had some without a break, unless configs hold them back. */
    readonly sinceMs: number | undefined
  }
  readonly toDelete: Backlog
  /** The size as a part of retention.bytes and of local.retention.bytes. Undefined without such a limit. */
  readonly retentionUsed: { readonly total: number | undefined; readonly local: number | undefined }
  /** When this leader last uploaded a segment. */
  readonly uploadedMs: number | undefined
  readonly problems: readonly TierProblem[]
}
