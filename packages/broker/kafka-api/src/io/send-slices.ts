/* oxlint-disable no-underscore-dangle -- Node's streams and sockets define these names */
import type { Socket } from 'node:net'
import { callbackify } from 'node:util'
import { asError, bufferPool, type FileSlice, sliceOf } from '@gregor/base'
import { descriptorOf } from './socket-descriptor.ts'

/**
 * If no bytes can be sent directly from the file, this many bytes are copied into a buffer and written instead. That
 * write completes once there is space in the socket buffer.
 */
const COPIED_BYTES = 128 * 1024

type Chunks = { chunk: Buffer; encoding: BufferEncoding }[]
type Write = (chunks: readonly Buffer[]) => Promise<void>

/**
 * Makes a plaintext socket send file ranges in place of their placeholders (ADR 0025). The substitution happens below
 * the stream's queue, so ordering, backpressure and write callbacks work as they do for other data. If a file can no
 * longer be read, the socket is destroyed, because part of the response may already have been sent.
 */
export function sendSlicesFromFiles(socket: Socket, onFailed: (error: Error) => void): void {
  const [writeOne, writeMany] = [socket._write.bind(socket), socket._writev!.bind(socket)]
  const write: Write = (chunks) =>
    new Promise((resolve, reject) => {
      const done = (error?: Error | null): void => (error ? reject(error) : resolve())
      if (chunks.length === 0) resolve()
      else
        writeMany(
          Object.assign(
            chunks.map((chunk) => ({ chunk, encoding: 'binary' as const })),
            { allBuffers: true }
          ),
          done
        )
    })
  const send = callbackify((chunks: readonly Buffer[]) => sendChunks({ socket, write, onFailed }, chunks))
  socket._write = (chunk: Buffer, encoding, done) =>
    sliceOf(chunk) === undefined ? writeOne(chunk, encoding, done) : send([chunk], done)
  socket._writev = (chunks: Chunks, done) =>
    chunks.some(isPlaceholder)
      ? send(
          chunks.map(({ chunk }) => chunk),
          done
        )
      : writeMany(chunks, done)
}

const isPlaceholder = ({ chunk }: Chunks[number]): boolean => sliceOf(chunk) !== undefined

interface Target {
  readonly socket: Socket
  readonly write: Write
  readonly onFailed: (error: Error) => void
}

async function sendChunks(target: Target, chunks: readonly Buffer[]): Promise<void> {
  let start = 0
  for (const [index, chunk] of chunks.entries()) {
    const slice = sliceOf(chunk)
    if (slice === undefined) continue
    await target.write(chunks.slice(start, index))
    for (let sent = 0; sent < slice.length;) sent += await sendPart(target, slice, sent)
    start = index + 1
  }
  await target.write(chunks.slice(start))
}

/** Sends as much of the slice as possible, starting at `from`. Resolves with the number of bytes sent. */
async function sendPart({ socket, write, onFailed }: Target, slice: FileSlice, from: number): Promise<number> {
  const [position, length] = [slice.position + from, slice.length - from]
  const part = await slice
    .use(async (file) => {
      const sent = (await file.sendTo?.(() => descriptorOf(socket), position, length)) ?? 0
      if (sent > 0) return sent
      const lease = bufferPool.take(COPIED_BYTES)
      const bytes = lease.bytes.subarray(0, Math.min(length, COPIED_BYTES))
      if ((await file.read(bytes, position)) < bytes.length) throw new Error('a segment file is shorter than expected')
      return { lease, bytes }
    })
    .catch((error: unknown) => {
      onFailed(asError(error))
      throw error
    })
  if (typeof part === 'number') return part
  await write([part.bytes])
  part.lease.release()
  return part.bytes.length
}
