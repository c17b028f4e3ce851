/* oxlint-disable no-underscore-dangle -- Node's streams and sockets define these names */
import type { Socket } from 'node:net'
import type { ConnectionBudget } from '../memory/connection-budget.ts'

/** The size of one TLS record. The memory for a write of this size is part of every TLS connection's cost. */
const SMALL_PIECE_BYTES = 16 * 1024 - 1

/** Each piece takes one iteration of the event loop, so a fast consumer needs large ones. */
export const LARGE_PIECE_BYTES = 256 * 1024

interface Queued {
  readonly chunk: Buffer | string
  readonly encoding: BufferEncoding
}

type Done = (error?: Error | null) => void

/**
 * Node encrypts a whole write into one buffer, and keeps that buffer until the connection closes. A TLS connection would
 * thus hold on to the size of its largest response. This function splits writes below the stream's queue, so ordering,
 * backpressure and write callbacks are unchanged.
 */
export function writeInPieces(socket: Socket, budget: ConnectionBudget): void {
  const writeMany = socket._writev!.bind(socket)
  let pieceBytes = SMALL_PIECE_BYTES
  const write = (chunks: Buffer[], done: Done): void => {
    const bytes = chunks.reduce((sum, { length }) => sum + length, 0)
    if (
      bytes > pieceBytes &&
      pieceBytes === SMALL_PIECE_BYTES &&
      !socket.destroyed &&
      budget.tryTakeSpare(LARGE_PIECE_BYTES)
    ) {
      pieceBytes = LARGE_PIECE_BYTES
      socket.once('close', () => budget.release(LARGE_PIECE_BYTES))
    }
    const next: Done = (error) => {
      if (error || chunks.length === 0) return done(error)
      const piece = takeBytes(chunks, pieceBytes).map((chunk) => ({ chunk, encoding: 'binary' as const }))
      writeMany(Object.assign(piece, { allBuffers: true }), next)
    }
    next()
  }
  socket._write = (chunk: Queued['chunk'], encoding, done) => write([bufferOf({ chunk, encoding })], done)
  socket._writev = (chunks: Queued[], done) => write(chunks.map(bufferOf), done)
}

/** A socket does not convert strings to buffers before it queues them. */
const bufferOf = ({ chunk, encoding }: Queued): Buffer =>
  typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk

/** Removes up to `bytesMax` bytes from the front of `chunks`, and returns them. */
function takeBytes(chunks: Buffer[], bytesMax: number): Buffer[] {
  let whole = 0
  let left = bytesMax
  while (whole < chunks.length && chunks[whole]!.length <= left) left -= chunks[whole++]!.length
  const taken = chunks.splice(0, whole)
  if (chunks.length > 0 && left > 0) {
    taken.push(chunks[0]!.subarray(0, left))
    chunks[0] = chunks[0]!.subarray(left)
  }
  return taken
}
