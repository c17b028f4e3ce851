import type { Offset } from '@gregor/base'
import { IncompleteLogError } from '../errors.ts'
import { logName, type LogServices, type LogState } from '../log-state.ts'
import { forgetIndexes } from '../segment/remove-segment.ts'

/**
 * Compares the end of a loaded log with its checkpoints, to detect removed segments. If records are missing, this
 * throws or logs the loss, depending on `mustBeComplete`.
 */
export function checkComplete(
  services: LogServices,
  state: LogState,
  options: {
    readonly recoveryPoint: Offset
    readonly highWatermark: Offset | undefined
    readonly mustBeComplete: boolean
  }
): void {
  const { recoveryPoint, highWatermark = 0, mustBeComplete } = options
  const { logEndOffset, config, segments } = state
  // The high watermark is saved more often, but it proves durability only if replicas flush before they acknowledge.
  const expectedEnd = Math.max(recoveryPoint, config['flush.before.ack'] ? highWatermark : 0)
  if (logEndOffset >= expectedEnd) return
  const log = logName(state)
  if (mustBeComplete) {
    for (const segment of segments) forgetIndexes(services, segment)
    const message = `the log ${log} ends at offset ${logEndOffset}, but it previously ended at ${expectedEnd} or later`
    throw new IncompleteLogError(message, logEndOffset)
  }
  state.wasShortened = true
  // A follower that is catching up can save a high watermark before it has flushed that far.
  services.logger[logEndOffset < recoveryPoint ? 'error' : 'warn'](
    { log, logEndOffset, expectedEnd },
    'a log is shorter than it was before the restart. The missing records are lost unless another replica or the bucket has them'
  )
}
