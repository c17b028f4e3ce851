import { readSync } from 'node:fs'
import type { Server, Socket } from 'node:net'

/**
 * Returns the file descriptor of a plaintext socket. Node has no public API for it, so callers need a fallback. Windows
 * sockets have no descriptor.
 */
export function descriptorOf(socket: Socket | Server): number | undefined {
  if (('destroyed' in socket && socket.destroyed) || 'encrypted' in socket) return undefined
  // oxlint-disable-next-line no-underscore-dangle -- Node defines this name
  const descriptor = (socket as { _handle?: { fd?: number } })._handle?.fd
  return descriptor !== undefined && descriptor >= 0 ? descriptor : undefined
}

/**
 * Reads bytes that have already arrived straight into `target`, and returns their number. The socket is non-blocking, so
 * this never waits. Returns 0 if the next bytes have to come from the socket's 'data' event.
 */
export function readArrived(socket: Socket, target: Uint8Array): number {
  // Bytes in the stream's buffer arrived before those that are still in the kernel.
  const descriptor = socket.readableLength > 0 ? undefined : descriptorOf(socket)
  if (descriptor === undefined) return 0
  try {
    return readSync(descriptor, target, 0, target.length, null)
  } catch {
    // Either nothing has arrived, or the connection was reset. In that case, Node's next read ends the stream.
    return 0
  }
}
