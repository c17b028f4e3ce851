import type { LogIdentity } from '@gregor/log'
import { BucketError, type BucketReason } from '@gregor/s3'

export type Activity = 'list' | 'upload' | 'delete' | 'read'

/** `other` covers failures that the bucket did not report, such as a damaged object or local segment. */
export type TierCause = Exclude<BucketReason, 'exists' | 'condition-refused'> | 'other'

/** Why the next closed segment is not in the bucket yet. `due` means that it is only waiting to be uploaded. */
export type UploadHold = 'due' | 'uncommitted' | 'copy-lag' | 'copy-disabled'

export interface TierProblem {
  readonly activity: Activity
  readonly cause: TierCause
  /** Describes the cause and how to fix it. */
  readonly message: string
  /** The time of the first failure, in milliseconds since 1970. */
  readonly sinceMs: number
}

export function problemOf(activity: Activity, error: Error, sinceMs: number): TierProblem {
  const reason = error instanceof BucketError ? error.reason : 'other'
  const cause = reason === 'exists' || reason === 'condition-refused' ? 'other' : reason
  return { activity, cause, message: error.message, sinceMs }
}

interface Backlog {
  readonly segments: number
  readonly bytes: number
}

/** The leader's view of where a tiered partition's records are stored. */
export interface TierReport extends LogIdentity {
  readonly logStartOffset: number
  readonly localStartOffset: number
  /** The first offset that is not in the bucket. */
  readonly tierEndOffset: number
  readonly logEndOffset: number
  readonly localBytes: number
  /** Undefined until this leader has listed the bucket. */
  readonly remote: { readonly objects: number; readonly bytes: number } | undefined
  /** Closed segments that have not been uploaded yet. */
  readonly toUpload: Backlog & {
    /** Undefined if there is nothing to upload. */
    readonly hold: UploadHold | undefined
    /** When this leader's upload backlog started. Uploads that are delayed by a config do not count as backlog. */
    readonly sinceMs: number | undefined
  }
  readonly toDelete: Backlog
  /** The objects with records that are no longer part of the log. Brokers of 0.3.0 do not report them. */
  readonly discarded?: Backlog | undefined
  /** The size as a fraction of retention.bytes and of local.retention.bytes. Undefined if the limit is unset. */
  readonly retentionUsed: { readonly total: number | undefined; readonly local: number | undefined }
  /** When this leader last uploaded a segment. */
  readonly uploadedMs: number | undefined
  readonly problems: readonly TierProblem[]
}
