import { transientErrorCode } from '@gregor/base'
import { DamagedRaftLogError, RaftStorageError, type QuorumOrigin, type StoredRaft } from '../raft/raft-storage.ts'
import type { LogEnd } from './end-mark.ts'
import type { Seal } from './raft-record-codec.ts'

/** Checks that the content matches the last write and includes every write that is known to be durable. */
export function checkIntact(seal: Seal | undefined, sum: number, end: LogEnd): void {
  if (seal?.sum !== sum) throw new DamagedRaftLogError('the metadata log is missing data that was written to it')
  if (seal.sequence >= end.sequence) return
  throw new DamagedRaftLogError(
    `the end of the metadata log is missing: write number ${end.sequence} (up to entry ${end.index}) was synced to disk, but is no longer in the log`
  )
}

/** Checks that the vote was stored with the term. Also checks that the entries follow the snapshot without a gap. */
export function checkContiguous({ hardState, snapshot, entries }: StoredRaft): void {
  const first = entries[0]
  if (hardState === undefined && (first !== undefined || snapshot !== undefined)) {
    throw new DamagedRaftLogError('the stored vote is missing from the metadata log')
  }
  if (first !== undefined && first.index > (snapshot?.index ?? 1) + 1) {
    throw new DamagedRaftLogError(`the metadata log is missing the entries before entry ${first.index}`)
  }
  for (const [position, { index, term }] of entries.entries()) {
    const last = entries[position - 1]
    if (last === undefined || (index === last.index + 1 && term >= last.term)) continue
    throw new DamagedRaftLogError(`entry ${last.index} of the metadata log is followed by entry ${index}`)
  }
}

export function foreignDirectory(origin: QuorumOrigin, directoryId: string): RaftStorageError {
  return new RaftStorageError(
    `the metadata log belongs to directory ${origin.directoryId}, but meta.properties specifies ${directoryId}: restore the matching file or directory, or remove all log.dirs and the metadata.log.dir of this node and let it join as a new node`
  )
}

/** The LevelDB errors that indicate failed or denied file access. An operator has to fix the cause. */
const accessErrors = /Input\/output error|Permission denied|not permitted|Read-only file system/i

type FailureKind = 'damage' | 'locked' | 'other'

/** Determines whether a corrupt file caused the error, as opposed to the disk, the settings or another process. */
export function explained(error: unknown): { readonly reason: string; readonly kind: FailureKind } {
  const cause = ((error as { readonly cause?: unknown }).cause ?? error) as Error & { readonly code?: string }
  const { code = '', message } = cause
  if (error instanceof RaftStorageError) {
    return { reason: error.message, kind: error instanceof DamagedRaftLogError ? 'damage' : 'other' }
  }
  if (code === 'LEVEL_LOCKED') return { reason: 'another process is using it: stop that process first', kind: 'locked' }
  const isDamage = !/^E[A-Z]+$/.test(code) && transientErrorCode(cause) === undefined && !accessErrors.test(message)
  return { reason: message, kind: isDamage ? 'damage' : 'other' }
}
