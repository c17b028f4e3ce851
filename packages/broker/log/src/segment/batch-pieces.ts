import type { FileHandle } from '@gregor/base'
import { BATCH_HEADER_BYTES, batchBytesOf, hasWholeBatch, MAGIC_V2, magicOf } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import type { LogServices } from '../log-state.ts'
import { readExactly } from './batch-scan.ts'
import type { Segment } from './segment.ts'

/** The number of bytes per read, unless a single batch is larger. One read may contain thousands of batches. */
const PIECE_BYTES = 256 * 1024

/** A run of complete, contiguous batches in a dedicated buffer. */
export interface BatchPiece {
  readonly batches: Buffer
  /** File position of the first batch. */
  readonly position: number
}

/** Reads the batches of a segment between two positions, one chunk at a time. Only headers are checked. */
export async function* batchPieces(
  services: LogServices,
  segment: Segment,
  { from = 0, end = segment.writtenBytes }: { readonly from?: number; readonly end?: number | undefined } = {}
): AsyncGenerator<BatchPiece> {
  const { path } = segment
  for (let position = from; position < end;) {
    const piece = await services.files.use(path, 'write', (file) => readPiece(file, position, end))
    let bytes = 0
    while (hasWholeBatch(piece, bytes) && magicOf(piece, bytes) === MAGIC_V2) bytes += batchBytesOf(piece, bytes)
    if (bytes === 0) throw new CorruptLogError(`${path} has no record batch at position ${position}`)
    yield { batches: piece.subarray(0, bytes), position }
    position += bytes
  }
}

async function readPiece(file: FileHandle, position: number, end: number): Promise<Buffer> {
  const piece = await readExactly(file, position, Math.min(PIECE_BYTES, end - position))
  const firstBytes = piece.length < BATCH_HEADER_BYTES ? 0 : batchBytesOf(piece)
  const isCut = firstBytes > piece.length && firstBytes <= end - position
  return isCut ? readExactly(file, position, firstBytes) : piece
}
