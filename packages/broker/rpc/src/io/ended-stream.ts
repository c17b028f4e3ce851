import type { PeerStream, StreamEnd } from '../peer-stream.ts'

/** Returns a placeholder for a stream that could not be opened. It only tells the listener that the stream ended. */
export function endedStream<Outgoing, Incoming>(end: StreamEnd): PeerStream<Outgoing, Incoming> {
  return {
    writable: false,
    send: () => false,
    close: () => {},
    listen: ({ onEnd }) => queueMicrotask(() => onEnd(end))
  }
}
