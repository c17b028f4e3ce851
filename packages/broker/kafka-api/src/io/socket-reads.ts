/* oxlint-disable no-underscore-dangle -- Node defines this name */
import { Socket, type SocketConstructorOpts } from 'node:net'

/**
 * Node reads 64 KiB at a time, and reads at least once more after a socket is paused. Thousands of connections that wait
 * for memory would each hold those bytes. This file leaves them in the kernel instead. Node has no public API for that,
 * so both functions fall back to the ordinary behavior if a socket has no handle.
 */
interface Internals {
  _handle?: { readStart(): number; readStop(): number } | null
}

const READ_BYTES = { min: 2 * 1024, max: 64 * 1024 }

/** One read from each connection of a listener adds up to about this much. */
const ALL_READS_BYTES = 8 * 1024 * 1024

const received = Buffer.allocUnsafeSlow(READ_BYTES.max)

/** Returns the size of a read on a listener with this many connections. */
export const readBytesFor = (connections: number): number =>
  Math.min(READ_BYTES.max, Math.max(READ_BYTES.min, Math.floor(ALL_READS_BYTES / connections)))

/**
 * Replaces a newly accepted socket with one that reads at most `readBytes()` at a time. Node offers the `onread` option
 * only when a socket is constructed, so the connection moves to a new one.
 */
export function withLimitedReads(accepted: Socket, readBytes: () => number): Socket {
  const handle = (accepted as Internals)._handle
  if (!handle) return accepted
  ;(accepted as Internals)._handle = null
  accepted.destroy()
  const buffer = (): Buffer => {
    const bytes = readBytes()
    return bytes === received.length ? received : received.subarray(0, bytes)
  }
  const callback = (bytes: number): boolean => {
    // A slice of Node's shared buffer would keep that whole buffer in memory while the connection waits.
    const chunk = Buffer.allocUnsafeSlow(bytes)
    received.copy(chunk, 0, 0, bytes)
    return socket.push(chunk) && socket.readableFlowing === true
  }
  const socket: Socket = new Socket({ handle, onread: { buffer, callback } } as SocketConstructorOpts)
  return socket
}

/** Stops or resumes reading at once. TLS may still deliver the records that it has already read. */
export function setReading(socket: Socket, reads: boolean): void {
  const handle = (socket as Internals)._handle
  if (!handle) socket[reads ? 'resume' : 'pause']()
  else if (reads) handle.readStart()
  else handle.readStop()
}
