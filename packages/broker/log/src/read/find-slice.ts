import { type FileSlice, Offset, SLICE_BYTES_MAX, SLICE_BYTES_MIN } from '@gregor/base'
import { BATCH_HEADER_BYTES, lastOffsetOf, MAGIC_V2, magicOf, readBatchHeader } from '@gregor/protocol'
import { errorCode } from '../errors.ts'
import { entryFor } from '../index/offset-index.ts'
import { DELETED_SUFFIX } from '../layout.ts'
import { logName, type LogServices, type LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import type { ReadOptions } from '../types.ts'

/**
 * Sending a page near the end of a file's cached range triggers the kernel's readahead, which may block on the disk.
 */
const CACHED_AHEAD_BYTES = 16 * 1024 * 1024
export const CONSECUTIVE_ATTEMPTS = 3
export const READS_PER_LATER_ATTEMPT = 16

/**
 * A reader whose last reads could not use a slice is probably reading from the disk or in small pieces. Checking the
 * page cache before every read from the disk took about 5% of the brokers' CPU time in a profile.
 */
export const isSliceAttemptDue = (copiedReads: number): boolean =>
  copiedReads < CONSECUTIVE_ATTEMPTS || copiedReads % READS_PER_LATER_ATTEMPT === 0

/**
 * Uses the offset index to find complete batches that can be sent straight from the page cache. Returns undefined if
 * the batches have to be read as usual.
 */
export async function findSlice(
  state: LogState,
  services: LogServices,
  { segment, position }: { readonly segment: Segment; readonly position: number },
  { maxBytes, upTo }: ReadOptions
): Promise<{ readonly slice: FileSlice; readonly nextOffset: Offset } | undefined> {
  const use = fileUser(state, services, segment)
  const { path, writtenBytes, offsetIndex, baseOffset } = segment
  const endMax = Math.min(position + Math.min(maxBytes, SLICE_BYTES_MAX), writtenBytes - BATCH_HEADER_BYTES)
  // A truncation lowers the segment's end offset before it shortens the index and the file.
  const end = entryFor(offsetIndex, Offset(Math.min(upTo, segment.nextOffset) - 1), baseOffset, endMax)
  if (end === undefined || end.position - position < SLICE_BYTES_MIN) return undefined
  const length = end.position - position
  const aheadPosition = Math.min(end.position + CACHED_AHEAD_BYTES, writtenBytes - 1)
  const next = Buffer.allocUnsafe(BATCH_HEADER_BYTES)
  const isSendable = await services.files.use(path, 'write', async (file) => {
    // The single page is checked first, because that check is cheaper and is the one that fails for a cold backlog.
    if ((await file.isSendable?.(aheadPosition, 1)) !== true) return false
    if (!(await file.isSendable!(position, length + next.length))) return false
    return (await file.readSendable!(next, end.position)) === next.length
  })
  const hasUnverified = segment.unverifiedFrom < segment.unverifiedTo
  if (!isSendable) {
    // Readahead will load more of the file than the next read verifies.
    segment.unverifiedFrom = hasUnverified ? Math.min(segment.unverifiedFrom, position) : position
    segment.unverifiedTo = writtenBytes
    return undefined
  }
  if (hasUnverified && position < segment.unverifiedTo && end.position > segment.unverifiedFrom) return undefined
  // The index may be damaged, so check that the expected batch starts at the end of the slice.
  if (magicOf(next) !== MAGIC_V2 || lastOffsetOf(next, 0) !== end.lastOffset) return undefined
  return { slice: { position, length, use }, nextOffset: Offset(readBatchHeader(next, 0).baseOffset) }
}

/**
 * Returns a function that gives access to the segment's file for as long as the file's existing content is unchanged.
 */
function fileUser(state: LogState, services: LogServices, segment: Segment): FileSlice['use'] {
  const { generation, swaps } = state
  const checkUnchanged = (): void => {
    // This also detects a deleted log, whose path may already belong to a new topic with the same name.
    if (state.failure !== undefined) throw state.failure
    if (state.generation === generation && state.swaps === swaps) return
    throw new Error(`a segment of ${logName(state)} was truncated or replaced before its records were sent`)
  }
  return async (work) => {
    const checked: typeof work = async (file) => {
      checkUnchanged()
      const value = await work(file)
      checkUnchanged()
      return value
    }
    checkUnchanged()
    try {
      return await services.files.use(segment.path, 'write', checked)
    } catch (error) {
      if (errorCode(error) !== 'ENOENT') throw error
    }
    // Retention renames a segment and keeps it for file.delete.delay.ms, so responses in progress can still finish.
    const renamed = await services.fileSystem.open(segment.path + DELETED_SUFFIX, 'read').catch((error: unknown) => {
      if (errorCode(error) !== 'ENOENT') throw error
      throw new Error(`a segment of ${logName(state)} was deleted or moved before its records were sent`)
    })
    try {
      return await checked(renamed)
    } finally {
      await renamed.close()
    }
  }
}
