import type { PeerStream, StreamEnd } from '../peer-stream.ts'

/** A stream that could not be opened: it reports its end to the listener. */
export function endedStream<Outgoing, Incoming>(end: StreamEnd): PeerStream<Outgoing, Incoming> {
  return {
    writable: false,
    send: () => false,
    close: () => {},
    listen: ({ onEnd }) => queueMicrotask(() => onEnd(end))
  }
}
