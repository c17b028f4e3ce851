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
 * Has a log served from its copy in another log dir. Appends go on meanwhile, and are written to the new files afterwards.
 *
 * A start after a crash finds the log in the old dir, in both, or in the new one, and each of them has all records that were
 * durable: nothing is flushed before the old folder has durably lost its name. Resolves with the clean-up of the old dir, for which
 * nobody has to wait.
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
  /** Called in the same turn of the event loop in which the state of the log changes. */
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
  // Reads of the files wait, and so does DeleteRecords, whose start offset must reach the checkpoints of the new dir.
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

/** The files of the log are in another log dir from now on, and all that they hold is durable. */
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
