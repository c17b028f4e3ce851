import type { ServerDuplexStream, ServiceError } from '@grpc/grpc-js'
import { status as Status } from '@grpc/grpc-js'
import type { PeerLimits } from '../limits.ts'
import { statusOfCompressedMessage, streamHeaders } from './compression.ts'
import { DuplexPeerStream } from './duplex-peer-stream.ts'
import { MessagePipe } from './message-pipe.ts'
import type { StreamMeter } from './meters.ts'
import type { PeerMethod } from './methods.ts'

export type ServerStream = ServerDuplexStream<Buffer, Buffer>

interface Options<Request, ResponseInput> {
  readonly call: ServerStream
  readonly method: PeerMethod<never, Request, ResponseInput, unknown>
  readonly peer: string
  readonly limits: PeerLimits
  readonly meter: StreamMeter
}

export function acceptStream<Request, ResponseInput>({
  call,
  method,
  peer,
  limits,
  meter
}: Options<Request, ResponseInput>): DuplexPeerStream<ResponseInput, Request> {
  const pipe = new MessagePipe(call, limits.messageBytesMax)
  const stream = new DuplexPeerStream<ResponseInput, Request>({
    pipe,
    prepare: method.prepareResponse,
    decode: method.decodeRequest,
    peer,
    limits,
    meter,
    closeDuplex: () => call.end(),
    breakDuplex: (message, isCompressed) =>
      endWith(call, isCompressed ? statusOfCompressedMessage(call) : Status.INTERNAL, message)
  })
  call.sendMetadata(streamHeaders())
  pipe.established()
  // When a connection is lost, Node ends the readable side before it reports the loss. We therefore wait, and then
  // check again whether the stream has already ended.
  const endGracefully = (): void => {
    if (stream.ended) return
    stream.finish({ kind: 'closed', message: `${peer} ended the stream` })
    call.end()
  }
  call.once('end', () => setImmediate(endGracefully))
  call.once('cancelled', () => {
    stream.finish({ kind: 'broken', message: `the stream from ${peer} broke: its connection was lost` })
  })
  call.on('error', () => {})
  return stream
}

/** Ends a stream with a status other than OK. grpc-js reads the status from an 'error' event. */
export function endWith(call: ServerStream, code: Status, details: string): void {
  const error: Partial<ServiceError> = Object.assign(new Error(details), { code, details })
  call.emit('error', error)
}
