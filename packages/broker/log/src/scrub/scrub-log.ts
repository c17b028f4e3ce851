import { type FileHandle, Offset, transientErrorCode } from '@gregor/base'
import {
  BATCH,
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  crc32c,
  crcOf,
  hasValidCrc,
  hasWholeBatch,
  lastOffsetOf,
  leaderEpochOf,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'
import { CorruptLogError, errorCode } from '../errors.ts'
import { logName, type LogServices, type LogState, noteMissingRecords, segmentIndexOf } from '../log-state.ts'
import { readExactly } from '../segment/batch-scan.ts'
import type { Segment } from '../segment/segment.ts'
import { DAMAGE_ADVICE, missingSegment } from './damage.ts'
import { IndexCheck, type RepairIndex } from './index-check.ts'

const INCOMPLETE_BATCH = 'no complete record batch'
const WRONG_CHECKSUM = 'a record batch with a wrong checksum'
const WRONG_EPOCH =
  "A stored batch has a leader epoch that differs from the log's epoch history, so followers may be unable to copy it. See docs/internals/disks.md#corruption"

/** The number of bytes per read when a log is verified after an error. */
const VERIFY_BYTES = 1024 * 1024

/** A segment that is being checked. Bytes appended after the check began are not included. */
interface ScrubCursor {
  readonly segment: Segment
  readonly endBytes: number
  readonly generation: number
  readonly swaps: number
  position: number
  nextOffset: number
  /** If the next batch needs several reads, this is the part that has been read so far. */
  partial: PartialBatch | undefined
  /** Each segment gets at most one warning. */
  hasWarnedOfEpoch: boolean
}

interface PartialBatch {
  readonly sizeBytes: number
  readonly lastOffset: number
  readonly crc: number
  readBytes: number
  crcSoFar: number
}

interface ScrubOptions {
  readonly from?: number
  readonly segments?: number
  readonly upTo?: number
  /** If this returns false, offsets that are missing between two segments are logged. */
  readonly mayHaveGaps?: () => boolean
  /** If this is given, the indexes are compared with the batches. */
  readonly repair?: RepairIndex
}

/**
 * Checks that every batch in a log's files is complete, is in order, and matches its checksum. The log stays in use
 * during the check. A segment is skipped if it is truncated, removed or replaced while it is being checked.
 */
export class LogScrub {
  readonly #state: LogState
  readonly #services: LogServices
  readonly #upTo: number
  readonly #mayHaveGaps: () => boolean
  readonly #indexes: IndexCheck | undefined
  #from: number
  #segments: number
  #cursor: ScrubCursor | undefined
  #previous: ScrubCursor | undefined

  /**
   * Checks all segments by default. If `segments` is given, only that many are checked, starting at offset `from`. If
   * `upTo` is given, the check ends as soon as it has passed that offset.
   */
  constructor(state: LogState, services: LogServices, options: ScrubOptions) {
    this.#state = state
    this.#services = services
    this.#upTo = options.upTo ?? Infinity
    this.#mayHaveGaps = options.mayHaveGaps ?? (() => true)
    this.#indexes = options.repair && new IndexCheck(state, services, options.repair)
    this.#from = options.from ?? 0
    this.#segments = options.segments ?? Infinity
  }

  /**
   * Checks roughly the next `bytes` bytes. A large batch is checked in parts. Resolves with the number of bytes read,
   * or undefined when the check is complete. Rejects with a CorruptLogError that describes the first damaged batch.
   */
  async next(bytes: number): Promise<number | undefined> {
    for (;;) {
      await this.#state.swapping
      const cursor = this.#cursor ?? this.#nextSegment()
      if (cursor === undefined || cursor.nextOffset > this.#upTo) return undefined
      this.#previous = cursor
      const checked = await this.#check(cursor, bytes)
      this.#cursor = this.#isStable(cursor) && cursor.position < cursor.endBytes ? cursor : undefined
      if (checked > 0) return checked
    }
  }

  #nextSegment(): ScrubCursor | undefined {
    const { segments, generation, swaps, failure, truncating } = this.#state
    if (failure !== undefined || truncating || this.#segments === 0) return undefined
    const segment = segments.find(({ baseOffset, writtenBytes }) => baseOffset >= this.#from && writtenBytes > 0)
    if (segment === undefined || segment.baseOffset >= this.#upTo) return undefined
    this.#from = segment.baseOffset + 1
    this.#segments--
    const { writtenBytes: endBytes, baseOffset: nextOffset } = segment
    const previous = this.#previous
    const follows =
      previous !== undefined && this.#isStable(previous) && previous.position === previous.segment.sizeBytes
    this.#indexes?.begin(segment, { follows })
    return {
      segment,
      endBytes,
      generation,
      swaps,
      position: 0,
      nextOffset,
      partial: undefined,
      hasWarnedOfEpoch: false
    }
  }

  /** Whether the file is unchanged since the check started. */
  #isStable({ segment, generation, swaps }: ScrubCursor): boolean {
    const state = this.#state
    const isSame = state.generation === generation && state.swaps === swaps && state.segments.includes(segment)
    return isSame && state.failure === undefined && state.swapping === undefined && !state.truncating
  }

  /** Returns the number of bytes read, or 0 if the segment is skipped. */
  async #check(cursor: ScrubCursor, bytes: number): Promise<number> {
    const { segment } = cursor
    let piece: Buffer
    try {
      piece = await this.#services.files.use(segment.path, 'write', (file) => readPiece(file, cursor, bytes))
    } catch (error) {
      if (this.#isStable(cursor) && errorCode(error) === 'ENOENT')
        throw missingSegment(logName(this.#state), segment.path)
      if (this.#isStable(cursor)) this.#reportUnreadable(cursor, error)
      cursor.position = cursor.endBytes
      this.#previous = undefined
      return 0
    }
    const fault = this.#isStable(cursor)
      ? checkPiece(cursor, piece, (batch) => this.#inspect(cursor, batch))
      : undefined
    if (fault !== undefined) throw this.#damage(cursor, fault)
    if (cursor.position === segment.sizeBytes && this.#isStable(cursor)) this.#reportGapAfter(cursor)
    await this.#indexes?.compare({
      endOffset: cursor.nextOffset,
      isWhole: cursor.position === segment.sizeBytes,
      isStable: () => this.#isStable(cursor)
    })
    return piece.length
  }

  /** `batch` is only the beginning of a batch that is larger than one read. */
  #inspect(cursor: ScrubCursor, batch: Buffer): void {
    this.#indexes?.note(batch)
    this.#checkEpoch(cursor, batch)
  }

  /** No checksum covers a batch's epoch or the history, so either may be wrong. The records are intact in both cases. */
  #checkEpoch(cursor: ScrubCursor, batch: Buffer): void {
    if (cursor.hasWarnedOfEpoch) return
    const [offset, epoch] = [Offset(baseOffsetOf(batch)), leaderEpochOf(batch)]
    const expected = this.#state.epochs.epochForOffset(offset)
    if (expected < 0 || epoch === expected) return
    cursor.hasWarnedOfEpoch = true
    this.#services.logger.warn({ log: logName(this.#state), offset, epoch, expected }, WRONG_EPOCH)
  }

  #reportUnreadable({ segment, position }: ScrubCursor, error: unknown): void {
    this.#services.logger.warn({ segment: segment.path, position, error }, 'cannot read a segment to check it')
    // A shortage of file descriptors or memory says nothing about the segment.
    if (transientErrorCode(error) === undefined) noteMissingRecords(this.#state, segment.nextOffset)
  }

  /** A gap does not fail the log, because Kafka may have compacted the files before Gregor first opened them. */
  #reportGapAfter({ segment, nextOffset }: ScrubCursor): void {
    if (this.#mayHaveGaps()) return
    const { segments, logStartOffset } = this.#state
    const next = segments.slice(segments.indexOf(segment) + 1).find(({ sizeBytes }) => sizeBytes > 0)
    const from = Math.max(nextOffset, logStartOffset)
    if (next === undefined || next.baseOffset <= from) return
    noteMissingRecords(this.#state, next.baseOffset)
    this.#services.logger.error(
      { log: logName(this.#state), from, to: next.baseOffset - 1 },
      'Offsets are missing between two segments, so consumers of this replica skip them. Unless the topic was once compacted, a segment file has been lost. See docs/runbooks/records-missing.md'
    )
  }

  #damage({ segment, position, nextOffset }: ScrubCursor, fault: string): CorruptLogError {
    const where = `at position ${position} of ${segment.path} (offset ${nextOffset})`
    return new CorruptLogError(`the log ${logName(this.#state)} is damaged: ${fault} ${where}. ${DAMAGE_ADVICE}`)
  }
}

/**
 * Checks up to `segments` segments, starting with the one that contains `from`. Resolves with any damage that it finds.
 * Called after an unexpected file error to find out whether the log is really damaged. Such an error can also be caused
 * by an invalid index or a truncation.
 */
export async function findDamage(
  state: LogState,
  services: LogServices,
  { from, segments }: { readonly from: Offset; readonly segments: number }
): Promise<CorruptLogError | undefined> {
  const first = state.segments[segmentIndexOf(state, from)]!
  const scrub = new LogScrub(state, services, { from: first.baseOffset, segments })
  try {
    while ((await scrub.next(VERIFY_BYTES)) !== undefined);
  } catch (error) {
    if (error instanceof CorruptLogError) return error
  }
  return undefined
}

function readPiece(file: FileHandle, { position, endBytes, partial }: ScrubCursor, bytes: number): Promise<Buffer> {
  const from = position + (partial?.readBytes ?? 0)
  const end = partial === undefined ? endBytes : position + partial.sizeBytes
  return readExactly(file, from, Math.min(Math.max(bytes, BATCH_HEADER_BYTES), end - from))
}

/** Checks the batches in a chunk and advances `cursor`. If a batch is invalid, returns a description of the problem. */
function checkPiece(cursor: ScrubCursor, piece: Buffer, onBatch: (batch: Buffer) => void): string | undefined {
  if (cursor.partial !== undefined) return continueBatch(cursor, cursor.partial, piece)
  const start = cursor.position
  const left = cursor.endBytes - start
  let at = 0
  while (at < left) {
    const isHead = hasWholeBatch(piece, at) && magicOf(piece, at) === MAGIC_V2
    if (!isHead) {
      // The chunk may end in the middle of a batch.
      const isCut = at === 0 && piece.length < BATCH_HEADER_BYTES
      if (isCut || piece.length === left || !mayContinue(piece, at, left)) return INCOMPLETE_BATCH
      if (at > 0) return undefined
      onBatch(piece)
      return begin(cursor, piece)
    }
    const fault = faultInOffsets(cursor, piece, at)
    if (fault !== undefined) return fault
    if (!hasValidCrc(piece, at)) return WRONG_CHECKSUM
    onBatch(piece.subarray(at, at + batchBytesOf(piece, at)))
    cursor.nextOffset = lastOffsetOf(piece, at) + 1
    at += batchBytesOf(piece, at)
    cursor.position = start + at
  }
  return undefined
}

function faultInOffsets(cursor: ScrubCursor, piece: Buffer, at: number): string | undefined {
  if (baseOffsetOf(piece, at) < cursor.nextOffset) return 'a record batch with an offset that is out of order'
  if (lastOffsetOf(piece, at) >= cursor.segment.nextOffset)
    return 'a record batch with an offset that belongs to the next segment'
  return undefined
}

/** Starts checking a batch that is larger than one chunk. Checking it all in one step would block other work. */
function begin(cursor: ScrubCursor, piece: Buffer): string | undefined {
  cursor.partial = {
    sizeBytes: batchBytesOf(piece),
    lastOffset: lastOffsetOf(piece),
    crc: crcOf(piece),
    readBytes: piece.length,
    crcSoFar: crc32c(piece.subarray(BATCH.ATTRIBUTES))
  }
  return faultInOffsets(cursor, piece, 0)
}

function continueBatch(cursor: ScrubCursor, batch: PartialBatch, piece: Buffer): string | undefined {
  batch.crcSoFar = crc32c(piece, batch.crcSoFar)
  batch.readBytes += piece.length
  if (piece.length === 0) return INCOMPLETE_BATCH
  if (batch.readBytes < batch.sizeBytes) return undefined
  if (batch.crcSoFar !== batch.crc) return WRONG_CHECKSUM
  cursor.nextOffset = batch.lastOffset + 1
  cursor.position += batch.sizeBytes
  cursor.partial = undefined
  return undefined
}

function mayContinue(piece: Buffer, at: number, left: number): boolean {
  if (piece.length - at < BATCH_HEADER_BYTES) return true
  const bytes = batchBytesOf(piece, at)
  return bytes >= BATCH_HEADER_BYTES && at + bytes <= left && magicOf(piece, at) === MAGIC_V2
}
