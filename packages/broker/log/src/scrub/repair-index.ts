import { flushLog } from '../flush/flush-log.ts'
import { replaceIndex, replaceTransactionIndex } from '../flush/save-log.ts'
import { rebuildIndexes } from '../index/rebuild-indexes.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { listSegment, saveManifest } from '../manifest/save-manifest.ts'
import { rebuildTransactionIndex } from '../producers/load-producers.ts'
import type { Segment } from '../segment/segment.ts'
import type { IndexToRepair } from './index-check.ts'

/** Rebuilds an index from the batches, and replaces its file. Needs exclusive access to the log's files. */
export async function repairIndex(
  state: LogState,
  services: LogServices,
  {
    segment,
    kind,
    onProgress
  }: { readonly segment: Segment; readonly kind: IndexToRepair; readonly onProgress: () => void }
): Promise<void> {
  // The rebuild reads only the segment's file.
  await flushLog(state, services, { sync: true, onProgress })
  if (!state.segments.includes(segment)) return
  if (kind === 'transactions') {
    await rebuildTransactionIndex(state, services, segment)
    segment.transactionIndex.recall()
    await replaceTransactionIndex(segment, services)
  } else if (segment !== activeSegment(state)) {
    const { maxTimestamp, indexedTimestampMs } = await rebuildIndexes(services, segment)
    Object.assign(segment, { maxTimestamp, indexedTimestampMs })
    for (const index of [segment.offsetIndex, segment.timeIndex]) {
      index.recall()
      await replaceIndex(index, services)
    }
  }
  segment.isCopied = false
  if (segment.listed !== undefined) listSegment(segment, segment.listed)
  await saveManifest(state, services)
}
