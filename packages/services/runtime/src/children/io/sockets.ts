import { Socket } from 'node:net'
import { isMainThread } from 'node:worker_threads'

/**
 * The child has one socket for its main thread and one for a worker thread. The worker can therefore fetch records
 * while the main thread is blocked.
 */
export const descriptors = { main: 3, worker: 4 } as const

/** Opens this thread's socket in a child process. */
export function socketToBroker(onData: (chunk: Buffer) => void): Socket {
  const socket = new Socket({ fd: isMainThread ? descriptors.main : descriptors.worker })
  socket.on('data', onData).on('error', () => {})
  // The socket closes when the broker exits. `process.exit` would wait for native threads, or end only the worker.
  return socket.on('close', () => process.kill(process.pid, 'SIGKILL'))
}

export function writeChunks(socket: Socket, chunks: readonly Uint8Array[]): void {
  socket.cork()
  for (const chunk of chunks) socket.write(chunk)
  socket.uncork()
}
