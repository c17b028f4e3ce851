// Follows gRPC's compression.md. A server rejects an unsupported algorithm with the status UNIMPLEMENTED, and lists the
// algorithms that it supports in the header grpc-accept-encoding.
import { Metadata, type ServerInterceptingCall, type ServerInterceptor, status as Status } from '@grpc/grpc-js'

function accepting(algorithms: string): Metadata {
  const metadata = new Metadata()
  metadata.set('grpc-accept-encoding', algorithms)
  return metadata
}

/** The response headers of a stream. Messages on streams bypass grpc-js (ADR 0017), so they are never decompressed. */
export const streamHeaders = (): Metadata => accepting('identity')

/** A compressed message is malformed if the request headers do not specify a compression algorithm. */
export function statusOfCompressedMessage(stream: object): Status {
  // grpc-js removes grpc-encoding from the metadata, and keeps the value in a private field.
  const { call } = stream as { readonly call?: { readonly incomingEncoding?: string } }
  return call?.incomingEncoding === 'identity' ? Status.INTERNAL : Status.UNIMPLEMENTED
}

/**
 * grpc-js decompresses unary requests, but it omits the grpc-accept-encoding header when it rejects an algorithm. That
 * rejection does not pass through interceptors, so this interceptor patches the call directly. It does not wrap the
 * call, so it adds no per-message overhead.
 */
export const listAlgorithmsOnRejection: ServerInterceptor = ({ requestStream }, call) => {
  if (!requestStream) {
    const send = call.sendStatus.bind(call)
    call.sendStatus = (status) =>
      send(status.code === Status.UNIMPLEMENTED ? { ...status, metadata: accepting('identity,deflate,gzip') } : status)
  }
  return call as ServerInterceptingCall
}
