import type { PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { PushInput } from '@gregor/rpc'

type Restart = Pick<PushInput, 'resetTo' | 'afterTier' | 'errorCode'>

/**
 * Tells a follower where to begin anew: at the log start, or after what the tier has (KIP-1023). The leader has the epochs and
 * producers up to there itself, so that works while the tier is away.
 */
export function restartFollower(log: PartitionLog, say: (restart: Restart) => void): void {
  const offset = log.tier.copyStartOffset
  if (offset === undefined) return say({ resetTo: log.logStartOffset })
  log.tier.prefixAt(offset).then(
    (prefix) => say({ afterTier: prefix }),
    // Retention came first, or the disk failed, which the log reports itself. The follower asks again.
    () => say({ errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE })
  )
}
