import { LeaderEpoch, Offset, TimestampMs } from '@gregor/base'
import { type BatchHeader, baseOffsetOf, isControl, leaderEpochOf, readBatchHeader } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import type { LeaderEpochCache } from '../leader-epoch-cache.ts'
import type { LogServices } from '../log-state.ts'
import { scanBatches, type ScanOptions } from './batch-scan.ts'
import { removeIndexFiles } from './remove-segment.ts'
import { placeBatch, Segment } from './segment.ts'

/** Returns an empty copy of the segment. The caller rebuilds the copy's indexes from the batches. */
export function emptiedSegment(segment: Segment): Segment {
  const { directory, baseOffset, createdMs } = segment
  const emptied = new Segment({ directory, baseOffset, createdMs })
  emptied.nameDurable = segment.nameDurable
  emptied.unverifiedTo = segment.sizeBytes
  return emptied
}

export function indexBatch(segment: Segment, header: BatchHeader, indexIntervalBytes: number): void {
  const placed = {
    sizeBytes: header.sizeBytes,
    baseOffset: Offset(header.baseOffset),
    lastOffset: Offset(header.lastOffset),
    maxTimestampMs: TimestampMs(header.maxTimestamp)
  }
  placeBatch(segment, placed, indexIntervalBytes)
  segment.writtenBytes = segment.sizeBytes
  segment.durableBytes = segment.sizeBytes
}

/** Rebuilds a segment's indexes from its batch headers. The headers do not show which transactions were aborted. */
export async function reindexSegment(
  services: LogServices,
  segment: Segment,
  options: { readonly indexIntervalBytes: number }
): Promise<Segment> {
  await removeIndexFiles(services, segment)
  const rebuilt = emptiedSegment(segment)
  await scanSegment(services, segment, {
    from: 0,
    visit: (buffer, at) => {
      const header = readBatchHeader(buffer, at)
      indexBatch(rebuilt, header, options.indexIntervalBytes)
      if (isControl(header.attributes)) rebuilt.transactionsLost = true
    }
  })
  return rebuilt
}

export async function scanEpochs(services: LogServices, segment: Segment, epochs: LeaderEpochCache): Promise<void> {
  const visit = (buffer: Buffer, at: number): void => {
    const epoch = leaderEpochOf(buffer, at)
    if (epoch >= 0) epochs.assign(LeaderEpoch(epoch), Offset(baseOffsetOf(buffer, at)))
  }
  await scanSegment(services, segment, { from: 0, visit })
}

/** Visits each batch header in a segment file, starting at a batch boundary. The file must be valid. */
export async function scanSegment(
  services: LogServices,
  segment: Segment,
  scan: Pick<ScanOptions, 'from' | 'chunkBytes' | 'needsRecords'> & {
    readonly visit: (buffer: Buffer, at: number) => void
  }
): Promise<void> {
  const visit = (buffer: Buffer, at: number): boolean => {
    scan.visit(buffer, at)
    return true
  }
  const end = await services.files.use(segment.path, 'write', (file) =>
    scanBatches(file, { ...scan, to: segment.writtenBytes, visit })
  )
  if (end.reason === 'broken')
    throw new CorruptLogError(`${segment.path} has no record batch at position ${end.position}`)
}
