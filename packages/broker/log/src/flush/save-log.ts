import { join } from 'node:path'
import type { Offset } from '@gregor/base'
import { formatEpochCheckpoint, formatPartitionMetadata } from '../checkpoint.ts'
import { allEnded } from '../concurrency.ts'
import type { IndexFile } from '../index/index-file.ts'
import { LEADER_EPOCH_FILE, offsetFileName, PARTITION_METADATA_FILE, SNAPSHOT_SUFFIX } from '../layout.ts'
import type { LogServices, LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

/**
 * Writes the topic id into the folder of a log. A new log does so only before its first other file: thousands of topics that are
 * created at once would otherwise each write and sync a file.
 */
export async function identifyDirectory(
  log: Pick<LogState, 'directory' | 'identity' | 'identified'>,
  services: LogServices
): Promise<void> {
  if (log.identified) return
  const path = join(log.directory, PARTITION_METADATA_FILE)
  await services.fileSystem.replaceFile(path, formatPartitionMetadata(log.identity.topicId))
  log.identified = true
}

/**
 * Appends new index entries to the index files. With `sync` the transaction index is durable under its name too: a
 * producer snapshot may follow, and a start looks for aborted transactions only behind the snapshot.
 */
export async function persistIndexes(
  segment: Segment,
  services: LogServices,
  options: { readonly sync: boolean }
): Promise<void> {
  const { offsetIndex, timeIndex, transactionIndex } = segment
  const persist = async (index: IndexFile): Promise<void> => {
    // Nobody would notice that entries of this one are missing: they are written and synced in one.
    if (index === transactionIndex && !options.sync) return
    // Kafka's tools expect both indexes of a complete segment, even without entries.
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
 * Replaces the index files of a segment by what is in memory, each atomically: a start after a crash trusts them below a
 * recovery mark or the recovery point. The transaction index comes first, since nobody would notice that it is missing.
 */
export async function replaceIndexes(segment: Segment, services: LogServices): Promise<void> {
  await replaceTransactionIndex(segment, services)
  for (const index of [segment.offsetIndex, segment.timeIndex]) await replaceIndex(index, services)
}

/** Replaces the transaction index. Without entries it has no file. */
export async function replaceTransactionIndex(segment: Segment, services: LogServices): Promise<void> {
  const index = segment.transactionIndex
  if (index.count > 0) return replaceIndex(index, services)
  await services.files.forget(index.path)
  if ((await services.fileSystem.stat(index.path)) === undefined) return
  await services.fileSystem.remove(index.path)
  await services.fileSystem.syncDirectory(segment.directory)
}

async function replaceIndex(index: IndexFile, services: LogServices): Promise<void> {
  if (index.pendingCount < index.count) {
    // Other indexes may have taken the memory back meanwhile.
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

/** Writes the epoch cache if it has changed. */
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
