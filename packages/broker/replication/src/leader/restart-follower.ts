import type { PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { PushInput } from '@gregor/rpc'

type Restart = Pick<PushInput, 'resetTo' | 'afterTier' | 'errorCode'>

/**
 * Tells a follower where to restart its log: at the log start offset, or after the tiered records (KIP-1023). This
 * works even while tiered storage is unavailable, because the leader keeps a local copy of the epochs and the producer
 * state for that offset.
 */
export function restartFollower(log: PartitionLog, say: (restart: Restart) => void): void {
  const offset = log.tier.copyStartOffset
  if (offset === undefined) return say({ resetTo: log.logStartOffset })
  log.tier.prefixAt(offset).then(
    (prefix) => say({ afterTier: prefix }),
    // Either retention removed the segment or the disk failed. The log itself reports disk failures. The follower will
    // retry.
    () => say({ errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE })
  )
}
