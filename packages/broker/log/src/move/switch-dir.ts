import { basename, join } from 'node:path'
import type { SavedOffsets } from '../dirs/log-dir-checkpoints.ts'
import type { LogDir } from '../dirs/log-dir.ts'
import { deletedDirectory } from '../layout.ts'
import type { LogState } from '../log-state.ts'
import type { FilePartitionLog } from '../partition-log.ts'
import type { LogCopy } from './copy-log.ts'

export interface DirSwitch {
  readonly copy: LogCopy
  readonly from: LogDir
  readonly to: LogDir
}

/**
 * Switches a log to its copy in another log dir. Appends continue during the switch, and their records are written to
 * the new files afterwards.
 *
 * After a crash, the log is found in the old dir, the new dir or both. Each copy has all durable records, because
 * nothing is flushed until the old directory has been durably renamed.
 *
 * The result includes a promise for the cleanup of the old dir. Callers need not await the cleanup.
 */
export function switchDir(
  log: FilePartitionLog,
  { copy, from, to }: DirSwitch
): Promise<{ readonly cleanUp: Promise<unknown> }> {
  return log.changeDir(async (state, arrive) => {
    await copy.complete()
    const name = basename(state.directory)
    const onArrival = (): void => {
      arrive(to)
      from.release(name)
      to.adopt(name, log)
    }
    return switchOver(state, { copy, from, to, name, onArrival })
  })
}

interface Switchover extends DirSwitch {
  readonly name: string
  /** Called in the same event-loop iteration in which the log's state changes. */
  readonly onArrival: () => void
}

async function switchOver(
  state: LogState,
  { copy, from, to, name, onArrival }: Switchover
): Promise<{ readonly cleanUp: Promise<unknown> }> {
  const swap = async (): Promise<{ readonly cleanUp: Promise<unknown> }> => {
    await to.receive(name, {
      directory: copy.directory,
      topicId: state.identity.topicId,
      offsets: offsetsOf(state, from, name)
    })
    let cleanUp: Promise<unknown> = Promise.resolve()
    await new Promise<void>((resolve, reject) => {
      const onAside = (): void => {
        changeFiles(state, { from, to, directory: join(to.path, name) })
        onArrival()
        resolve()
      }
      const delayMs = from.diskSpace.isShort ? 0 : state.config['file.delete.delay.ms']
      cleanUp = from.setAside(name, { suffix: deletedDirectory, delayMs, onAside })
      cleanUp.catch(reject)
    })
    return { cleanUp }
  }
  const swapping = swap()
  // File reads must wait for the switch. DeleteRecords must also wait, because the new log start offset has to go into
  // the checkpoints of the new dir.
  state.swapping = swapping.then(
    () => undefined,
    () => undefined
  )
  try {
    return await swapping
  } finally {
    state.swapping = undefined
  }
}

function offsetsOf(state: LogState, from: LogDir, name: string): SavedOffsets {
  return {
    recoveryPoint: state.syncedOffset,
    logStartOffset: state.logStartOffset,
    highWatermark: state.highWatermark,
    cleanedOffset: from.cleanedOffsetOf(name)
  }
}

/** Points the log at its files in the new log dir. All data in those files is durable. */
function changeFiles(
  state: LogState,
  { from, to, directory }: { readonly from: LogDir; readonly to: LogDir; readonly directory: string }
): void {
  from.diskSpace.wrote(unwrittenBytes(state))
  state.directory = directory
  state.diskSpace = to.diskSpace
  state.identified = true
  for (const segment of new Set([...state.segments, ...state.obsolete])) {
    segment.moveTo(directory)
    segment.writtenBytes = segment.durableBytes = Math.max(segment.writtenBytes, segment.durableBytes)
    segment.unsyncedFrom = undefined
    segment.syncFailed = false
    segment.nameDurable ||= segment.writtenBytes > 0
  }
  to.diskSpace.append(unwrittenBytes(state))
  state.readAhead.clear()
  state.swaps++
  state.moving = false
}

function unwrittenBytes({ segments }: LogState): number {
  return segments.reduce((bytes, { sizeBytes, writtenBytes }) => bytes + sizeBytes - writtenBytes, 0)
}
