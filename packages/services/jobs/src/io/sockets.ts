import type { Socket } from 'node:net'

/**
 * The child has one socket for its main thread and one for a worker thread. The worker can therefore fetch records
 * while the main thread is blocked.
 */
export const descriptors = { main: 3, worker: 4 } as const

export function writeChunks(socket: Socket, chunks: readonly Uint8Array[]): void {
  socket.cork()
  for (const chunk of chunks) socket.write(chunk)
  socket.uncork()
}
