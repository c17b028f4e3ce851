import { ErrorCode } from '@gregor/protocol'
import { logName, type LogServices, type LogState } from '../log-state.ts'
import type { AppendRefusal } from '../types.ts'

type Origin = 'client' | 'coordinator' | 'leader'

/** Returns an error if the log currently rejects appends. Internal records are accepted even on a nearly full disk. */
export function checkWritable(state: LogState, services: LogServices, origin: Origin): AppendRefusal | undefined {
  if (state.failure !== undefined) {
    const message = `the log ${logName(state)} cannot be used: ${state.failure.message}`
    return { code: ErrorCode.KAFKA_STORAGE_ERROR, message }
  }
  if (state.truncating) {
    const message = `the log ${logName(state)} is being truncated; try again`
    return { code: ErrorCode.NOT_LEADER_OR_FOLLOWER, message }
  }
  const { unwrittenBytes } = state.diskSpace
  if (unwrittenBytes > services.unwrittenBytesMax) {
    const message = `${unwrittenBytes} bytes are waiting to be written to disk, more than the limit of ${services.unwrittenBytesMax}; try again`
    return { code: ErrorCode.KAFKA_STORAGE_ERROR, message }
  }
  const full = diskRefusal(state, services, origin)
  return full === undefined ? undefined : { code: ErrorCode.KAFKA_STORAGE_ERROR, message: full }
}

function diskRefusal({ diskSpace, identity }: LogState, services: LogServices, origin: Origin): string | undefined {
  if (origin === 'client') return diskSpace.clientRefusal()
  // A coordinator's write succeeds only if its followers accept it too.
  const isCoordinated = origin === 'coordinator' || services.isInternalTopic(identity.topic)
  return isCoordinated ? diskSpace.coordinatorRefusal() : diskSpace.followerRefusal()
}
