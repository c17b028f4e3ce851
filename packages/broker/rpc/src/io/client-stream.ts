import { connectivityState, status as Status, type Client, type Metadata, type StatusObject } from '@grpc/grpc-js'
import type { PeerLimits } from '../limits.ts'
import type { PeerStream } from '../peer-stream.ts'
import { DuplexPeerStream } from './duplex-peer-stream.ts'
import { MessagePipe } from './message-pipe.ts'
import type { StreamMeter } from './meters.ts'
import type { PeerMethod } from './methods.ts'
import { asIs } from './payload.ts'
import { streamEndOf } from './status.ts'

interface Options<RequestInput, Response> {
  readonly client: Client
  readonly method: PeerMethod<RequestInput, unknown, never, Response>
  readonly greeting: Metadata
  readonly peer: string
  readonly limits: PeerLimits
  readonly meter: StreamMeter
  /** Called once when the stream has ended. */
  readonly onOver: (status: StatusObject) => void
}

/** On an established connection, the timeout for opening a stream is `connectTimeoutMs` times this factor. */
const CONNECTED_WAITS = 5

/** Times out if the peer does not accept the stream. Otherwise, connecting to a dead host could hang for minutes. */
export function openStream<RequestInput, Response>(
  options: Options<RequestInput, Response>
): PeerStream<RequestInput, Response> {
  const { client, method, greeting, peer, limits, meter, onOver } = options
  const call = client.makeBidiStreamRequest(method.path, asIs, asIs, greeting)
  let waits = 1
  const giveUp = (): void => {
    // If the peer has accepted the connection, it is alive and may just be busy.
    const isConnected = client.getChannel().getConnectivityState(false) === connectivityState.READY
    if (isConnected && waits < CONNECTED_WAITS) {
      waits++
      timer = setTimeout(giveUp, limits.connectTimeoutMs)
      return
    }
    stream.finish({ kind: 'broken', message: `${peer} did not respond within ${waits * limits.connectTimeoutMs} ms` })
    call.cancel()
  }
  let timer = setTimeout(giveUp, limits.connectTimeoutMs)
  const pipe = new MessagePipe(call, limits.messageBytesMax)
  const stream = new DuplexPeerStream<RequestInput, Response>({
    pipe,
    prepare: method.prepareRequest,
    decode: method.decodeResponse,
    peer,
    limits,
    meter,
    closeDuplex: () => {
      call.end()
      clearTimeout(timer)
      lingering = setTimeout(() => call.cancel(), limits.closeTimeoutMs)
    },
    breakDuplex: () => call.cancel()
  })
  let lingering: NodeJS.Timeout | undefined
  // Until the first read, grpc-js buffers an unlimited amount of data. After the first read, it pauses whenever its
  // small buffer is full.
  call.read(0)
  // The server sends its headers when it has accepted the stream.
  call.once('metadata', () => {
    clearTimeout(timer)
    pipe.established()
  })
  call.once('status', (status: StatusObject) => {
    clearTimeout(timer)
    clearTimeout(lingering)
    // After a graceful close, wait for 'end', because messages may still be on their way to the listener.
    if (status.code !== Status.OK) stream.finish(streamEndOf(status, peer))
    onOver(status)
  })
  call.once('end', () => stream.finish(streamEndOf({ code: Status.OK, details: '' }, peer)))
  // The 'status' event has already reported the error. This listener is needed because an unhandled 'error' event would
  // crash the process.
  call.on('error', () => {})
  return stream
}
