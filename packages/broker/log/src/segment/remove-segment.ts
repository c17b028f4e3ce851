import { dirname } from 'node:path'
import type { IndexFile } from '../index/index-file.ts'
import type { LogServices } from '../log-state.ts'
import { indexesOf, type Segment, segmentFiles } from './segment.ts'

/** Durably removes a segment's files. The `.log` file is removed first, since orphaned indexes are harmless. */
export async function removeSegment(services: LogServices, segment: Segment): Promise<void> {
  forgetIndexes(services, segment)
  for (const path of segmentFiles(segment)) {
    await services.files.forget(path)
    await services.fileSystem.remove(path)
  }
  await services.fileSystem.syncDirectory(dirname(segment.path))
}

export function forgetIndexes(services: LogServices, segment: Segment): void {
  for (const index of indexesOf(segment)) services.indexMemory.forget(index)
}

/** Removes a segment's index files before a rebuild, so that no old entry survives. */
export async function removeIndexFiles(services: LogServices, segment: Segment): Promise<void> {
  const remove = async (index: IndexFile): Promise<void> => {
    services.indexMemory.forget(index)
    await services.files.forget(index.path)
    await services.fileSystem.remove(index.path)
  }
  for (const index of [segment.offsetIndex, segment.timeIndex]) await remove(index)
  if (segment.transactionIndex.count === 0 && !segment.transactionsLost) return
  // Make these removals durable first. If the offset and time indexes are missing, startup rebuilds the transaction
  // index too.
  await services.fileSystem.syncDirectory(segment.directory)
  await remove(segment.transactionIndex)
}
