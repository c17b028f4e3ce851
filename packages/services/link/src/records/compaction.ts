import type { MirrorLog } from '@gregor/replication'
import type { CopyContext } from './copy-context.ts'

export interface Compaction {
  readonly deleteRetentionMs: number
  /** Whether the mirror may have records that the source has deleted by retention. */
  readonly isArchive: boolean
}

/** Returns undefined unless the topic is compacted. */
export function compactionOf({ link }: CopyContext, { config }: MirrorLog): Compaction | undefined {
  const { 'cleanup.policy': policy, 'delete.retention.ms': deleteRetentionMs } = config
  if (!policy.includes('compact')) return undefined
  return { deleteRetentionMs, isArchive: link.keepsRecords && policy.includes('delete') }
}
