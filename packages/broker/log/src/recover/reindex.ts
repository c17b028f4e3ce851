import { replaceIndexes } from '../flush/save-log.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogServices } from '../log-state.ts'
import { reindexSegment } from '../segment/scan-segment.ts'
import { indexMaxTimestamp, type Segment } from '../segment/segment.ts'

/** Rebuilds any missing indexes of the first `count` segments. */
export async function reindexWhereMissing(
  services: LogServices,
  segments: readonly Segment[],
  { count, config }: { readonly count: number; readonly config: LogConfig }
): Promise<Segment[]> {
  const indexed = [...segments]
  const sparseBytes = 2 * (config['index.interval.bytes'] + config['max.message.bytes'])
  for (const [index, segment] of segments.slice(0, count).entries()) {
    const sparse = segment.offsetIndex.count === 0 && segment.sizeBytes > sparseBytes
    if (segment.sizeBytes === 0 || (segment.timeIndex.count > 0 && !sparse)) continue
    services.logger.warn({ segment: segment.path }, 'an index is missing; rebuilding it')
    const rebuilt = await rebuildIndexFiles(services, segment, config)
    rebuilt.nextOffset = segments[index + 1]?.baseOffset ?? rebuilt.nextOffset
    indexed[index] = rebuilt
  }
  return indexed
}

/** Rebuilds a segment's indexes from its batches. Returns the segment object that replaces the given one. */
export async function rebuildIndexFiles(services: LogServices, segment: Segment, config: LogConfig): Promise<Segment> {
  const rebuilt = await reindexSegment(services, segment, { indexIntervalBytes: config['index.interval.bytes'] })
  indexMaxTimestamp(rebuilt)
  // Never write the offset and time indexes without the transaction index. Otherwise, after a crash, the broker would
  // not notice that the transaction index is missing.
  if (!rebuilt.transactionsLost) await replaceIndexes(rebuilt, services)
  return rebuilt
}
