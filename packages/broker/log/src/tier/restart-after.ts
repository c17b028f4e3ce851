import { join } from 'node:path'
import { type Offset, TimestampMs } from '@gregor/base'
import { formatEpochCheckpoint } from '../checkpoint.ts'
import { writeSnapshot } from '../flush/save-log.ts'
import { LEADER_EPOCH_FILE } from '../layout.ts'
import { LeaderEpochCache } from '../leader-epoch-cache.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { saveManifest } from '../manifest/save-manifest.ts'
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { type CutOptions, resetLog } from '../remove/truncate-log.ts'
import { Segment } from '../segment/segment.ts'
import type { LogPrefix } from './types.ts'

/**
 * Empties a log and restarts it after the last record in tiered storage. The change is committed by a single rename. If
 * the broker crashes before the rename, recovery finds an empty log and drops any epochs or snapshots beyond the log
 * end.
 */
export async function restartAfter(
  state: LogState,
  services: LogServices,
  { prefix, logStartOffset, ...options }: CutOptions & { readonly prefix: LogPrefix; readonly logStartOffset: Offset }
): Promise<void> {
  const { endOffset, producerSnapshot: snapshot } = prefix
  await resetLog(state, services, logStartOffset, options)
  if (endOffset <= logStartOffset) return
  const epochs = new LeaderEpochCache(prefix.epochs)
  epochs.truncateFromStart(logStartOffset)
  await writeSnapshot(state, services, { endOffset, snapshot })
  await services.fileSystem.replaceFile(join(state.directory, LEADER_EPOCH_FILE), formatEpochCheckpoint(epochs.entries))
  const first = new Segment({
    directory: state.directory,
    baseOffset: endOffset,
    createdMs: TimestampMs(services.clock.wallMs())
  })
  await services.files.forget(activeSegment(state).path)
  await services.fileSystem.rename(activeSegment(state).path, first.path)
  await services.fileSystem.syncDirectory(state.directory)
  first.nameDurable = true
  state.segments[0] = first
  state.generation++
  state.logEndOffset = state.flushedOffset = state.syncedOffset = state.highWatermark = state.tierEndOffset = endOffset
  for (const { epoch, startOffset } of epochs.entries) state.epochs.assign(epoch, startOffset)
  state.producers.restore(decodeProducerSnapshot(snapshot) ?? [])
  await options.saveCheckpoints()
  await saveManifest(state, services)
}
