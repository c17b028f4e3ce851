import { basename, join } from 'node:path'
import type { Offset } from '@gregor/base'
import { formatEpochCheckpoint, formatPartitionMetadata } from '../checkpoint.ts'
import { allEnded } from '../concurrency.ts'
import type { IndexFile } from '../index/index-file.ts'
import { LEADER_EPOCH_FILE, offsetFileName, PARTITION_METADATA_FILE, SNAPSHOT_SUFFIX } from '../layout.ts'
import type { LogServices, LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

/**
 * Writes the topic id into the log's directory, and lists the log in the checkpoints so that a removal of the directory
 * can be detected. To speed up topic creation, this is deferred until the first write.
 */
export async function identifyDirectory(
  log: Pick<LogState, 'directory' | 'identity' | 'identified' | 'checkpoints'>,
  services: LogServices
): Promise<void> {
  if (log.identified) return
  const path = join(log.directory, PARTITION_METADATA_FILE)
  await allEnded([
    services.fileSystem.replaceFile(path, formatPartitionMetadata(log.identity.topicId)),
    log.checkpoints.list(basename(log.directory))
  ])
  log.identified = true
}

/**
 * Appends new index entries to the index files. If `sync` is set, the directory entry of the transaction index is also
 * made durable. This is needed because a producer snapshot may be written next, and recovery only looks for
 * transactions that were aborted after the snapshot.
 */
export async function persistIndexes(
  segment: Segment,
  services: LogServices,
  options: { readonly sync: boolean }
): Promise<void> {
  const { offsetIndex, timeIndex, transactionIndex } = segment
  const persist = async (index: IndexFile): Promise<void> => {
    // Recovery cannot detect lost transaction index entries, so this index is never written without a sync.
    if (index === transactionIndex && !options.sync) return
    // Kafka's tools expect every complete segment to have an offset index and a time index, even if they are empty.
    const mayBeMissing = index === transactionIndex || !options.sync || segment.sizeBytes === 0
    if (index.count === 0 && mayBeMissing) return
    await services.files.use(index.path, 'create', (file) =>
      index.persist(async (entries, position) => {
        if (entries.length > 0) await file.write([entries], position)
        if (options.sync) await file.sync()
      })
    )
    services.indexMemory.touch(index)
  }
  await allEnded([persist(offsetIndex), persist(timeIndex), persist(transactionIndex)])
  if (options.sync && transactionIndex.count > 0) await services.fileSystem.syncDirectory(segment.directory)
}

/**
 * Atomically replaces each of a segment's index files with the in-memory copy of that index. Crash recovery trusts the
 * parts of these files that lie below a recovery mark or the recovery point. The transaction index is written first,
 * because recovery would not notice if it were missing.
 */
export async function replaceIndexes(segment: Segment, services: LogServices): Promise<void> {
  await replaceTransactionIndex(segment, services)
  for (const index of [segment.offsetIndex, segment.timeIndex]) await replaceIndex(index, services)
}

/** Replaces the transaction index file, or removes it if there are no entries. */
export async function replaceTransactionIndex(segment: Segment, services: LogServices): Promise<void> {
  const index = segment.transactionIndex
  if (index.count > 0) return replaceIndex(index, services)
  await services.files.forget(index.path)
  if ((await services.fileSystem.stat(index.path)) === undefined) return
  await services.fileSystem.remove(index.path)
  await services.fileSystem.syncDirectory(segment.directory)
}

export async function replaceIndex(index: IndexFile, services: LogServices): Promise<void> {
  if (index.pendingCount < index.count) {
    // In the meantime, this index may have been evicted while other indexes were loaded.
    while (index.loaded === undefined) await index.load(services.files)
    index.recall()
  }
  await services.files.forget(index.path)
  await index.persist((entries) => services.fileSystem.replaceFile(index.path, entries))
  services.indexMemory.touch(index)
}

export async function writeSnapshot(
  state: LogState,
  services: LogServices,
  snapshot: { readonly endOffset: Offset; readonly snapshot: Buffer }
): Promise<void> {
  const path = join(state.directory, offsetFileName(snapshot.endOffset, SNAPSHOT_SUFFIX))
  await services.fileSystem.replaceFile(path, snapshot.snapshot)
  state.snapshotOffset = Math.max(state.snapshotOffset, snapshot.endOffset)
}

export async function saveEpochs(state: LogState, services: LogServices): Promise<void> {
  if (!state.epochsChanged) return
  state.epochsChanged = false
  const path = join(state.directory, LEADER_EPOCH_FILE)
  try {
    await identifyDirectory(state, services)
    await services.fileSystem.replaceFile(path, formatEpochCheckpoint(state.epochs.entries))
  } catch (error) {
    state.epochsChanged = true
    throw error
  }
}
