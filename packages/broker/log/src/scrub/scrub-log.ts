import type { FileHandle, Offset } from '@gregor/base'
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
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { logName, type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import { readExactly } from '../segment/batch-scan.ts'
import type { Segment } from '../segment/segment.ts'
import { DAMAGE_ADVICE } from './damage.ts'

const NO_WHOLE_BATCH = 'no complete record batch'
const WRONG_CHECKSUM = 'a record batch with a wrong checksum'

/** Bytes read at a time after an error. */
const VERIFY_BYTES = 1024 * 1024

/** A segment that is being checked, up to its size when the check began. */
interface Place {
  readonly segment: Segment
  readonly endBytes: number
  readonly generation: number
  readonly swaps: number
  /** Position of the next batch. */
  position: number
  nextOffset: number
  /** The part of the next batch that was read, when it is larger than a piece. */
  begun: BegunBatch | undefined
}

interface BegunBatch {
  readonly sizeBytes: number
  readonly lastOffset: number
  readonly crc: number
  readBytes: number
  crcSoFar: number
}

/**
 * Checks the files of a log, batch by batch: each must be complete, in order, and match its checksum. The log stays in
 * use meanwhile. A segment that is truncated, removed or replaced during its check is skipped.
 */
export class LogScrub {
  readonly #state: LogState
  readonly #services: LogServices
  #from: number
  #segments: number
  #place: Place | undefined

  /** Checks all segments, or `segments` of them from the one that begins at `from`. */
  constructor(
    state: LogState,
    services: LogServices,
    options: { readonly from?: number; readonly segments?: number } = {}
  ) {
    this.#state = state
    this.#services = services
    this.#from = options.from ?? 0
    this.#segments = options.segments ?? Infinity
  }

  /**
   * Checks about `bytes` more; a large batch is checked in parts. Resolves with the number of bytes that were read;
   * undefined = the check is complete. Rejects with a CorruptLogError that describes the first damaged batch.
   */
  async next(bytes: number): Promise<number | undefined> {
    for (;;) {
      await this.#state.swapping
      const place = this.#place ?? this.#nextSegment()
      if (place === undefined) return undefined
      const checked = await this.#check(place, bytes)
      this.#place = this.#isStable(place) && place.position < place.endBytes ? place : undefined
      if (checked > 0) return checked
    }
  }

  #nextSegment(): Place | undefined {
    const { segments, generation, swaps, failure, truncating } = this.#state
    if (failure !== undefined || truncating || this.#segments === 0) return undefined
    const segment = segments.find(({ baseOffset, writtenBytes }) => baseOffset >= this.#from && writtenBytes > 0)
    if (segment === undefined) return undefined
    this.#from = segment.baseOffset + 1
    this.#segments--
    const { writtenBytes: endBytes, baseOffset: nextOffset } = segment
    return { segment, endBytes, generation, swaps, position: 0, nextOffset, begun: undefined }
  }

  /** Whether the file is still the one that the check began with. */
  #isStable({ segment, generation, swaps }: Place): boolean {
    const state = this.#state
    const isSame = state.generation === generation && state.swaps === swaps && state.segments.includes(segment)
    return isSame && state.failure === undefined && state.swapping === undefined && !state.truncating
  }

  /** Resolves with the number of bytes that were read; 0 when the segment is skipped. */
  async #check(place: Place, bytes: number): Promise<number> {
    const { segment, position } = place
    let piece: Buffer
    try {
      piece = await this.#services.files.use(segment.path, 'write', (file) => readPiece(file, place, bytes))
    } catch (error) {
      if (this.#isStable(place)) {
        this.#services.logger.warn({ segment: segment.path, position, error }, 'cannot read a segment to check it')
      }
      place.position = place.endBytes
      return 0
    }
    const fault = this.#isStable(place) ? checkPiece(place, piece) : undefined
    if (fault !== undefined) throw this.#damage(place, fault)
    return piece.length
  }

  #damage({ segment, position, nextOffset }: Place, fault: string): CorruptLogError {
    const where = `at position ${position} of ${segment.path} (offset ${nextOffset})`
    return new CorruptLogError(`the log ${logName(this.#state)} is damaged: ${fault} ${where}. ${DAMAGE_ADVICE}`)
  }
}

/**
 * Checks `segments` segments from the one that holds `from` on, and resolves with the damage that it finds. It is called
 * after an unexpected error in the files, which a wrong index or a truncation can cause as well.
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

/** Reads the next bytes to check. */
function readPiece(file: FileHandle, { position, endBytes, begun }: Place, bytes: number): Promise<Buffer> {
  const from = position + (begun?.readBytes ?? 0)
  const end = begun === undefined ? endBytes : position + begun.sizeBytes
  return readExactly(file, from, Math.min(Math.max(bytes, BATCH_HEADER_BYTES), end - from))
}

/** Checks the batches of a piece, and advances `place`. Returns what is wrong with the first bad one. */
function checkPiece(place: Place, piece: Buffer): string | undefined {
  if (place.begun !== undefined) return goOn(place, place.begun, piece)
  const start = place.position
  const left = place.endBytes - start
  let at = 0
  while (at < left) {
    const isHead = hasWholeBatch(piece, at) && magicOf(piece, at) === MAGIC_V2
    if (!isHead) {
      // The piece may end within a batch.
      const isCut = at === 0 && piece.length < BATCH_HEADER_BYTES
      if (isCut || piece.length === left || !mayGoOn(piece, at, left)) return NO_WHOLE_BATCH
      return at === 0 ? begin(place, piece) : undefined
    }
    const fault = faultInOffsets(place, piece, at)
    if (fault !== undefined) return fault
    if (!hasValidCrc(piece, at)) return WRONG_CHECKSUM
    place.nextOffset = lastOffsetOf(piece, at) + 1
    at += batchBytesOf(piece, at)
    place.position = start + at
  }
  return undefined
}

function faultInOffsets(place: Place, piece: Buffer, at: number): string | undefined {
  if (baseOffsetOf(piece, at) < place.nextOffset) return 'a record batch with an offset that is out of order'
  if (lastOffsetOf(piece, at) >= place.segment.nextOffset)
    return 'a record batch with an offset that belongs to the next segment'
  return undefined
}

/** Begins the check of a batch that is larger than the piece. Reading and checking it at once would hold up others. */
function begin(place: Place, piece: Buffer): string | undefined {
  place.begun = {
    sizeBytes: batchBytesOf(piece),
    lastOffset: lastOffsetOf(piece),
    crc: crcOf(piece),
    readBytes: piece.length,
    crcSoFar: crc32c(piece.subarray(BATCH.ATTRIBUTES))
  }
  return faultInOffsets(place, piece, 0)
}

function goOn(place: Place, batch: BegunBatch, piece: Buffer): string | undefined {
  batch.crcSoFar = crc32c(piece, batch.crcSoFar)
  batch.readBytes += piece.length
  if (piece.length === 0) return NO_WHOLE_BATCH
  if (batch.readBytes < batch.sizeBytes) return undefined
  if (batch.crcSoFar !== batch.crc) return WRONG_CHECKSUM
  place.nextOffset = batch.lastOffset + 1
  place.position += batch.sizeBytes
  place.begun = undefined
  return undefined
}

function mayGoOn(piece: Buffer, at: number, left: number): boolean {
  if (piece.length - at < BATCH_HEADER_BYTES) return true
  const bytes = batchBytesOf(piece, at)
  return bytes >= BATCH_HEADER_BYTES && at + bytes <= left && magicOf(piece, at) === MAGIC_V2
}
