import { type Client, type ClientUnaryCall, type Metadata, type ServiceError } from '@grpc/grpc-js'
import { PeerError } from '../peers.ts'
import type { PreparedMessage } from '../wire/codec.ts'
import type { PeerMethod } from './methods.ts'
import { asIs, asPayload } from './payload.ts'
import { peerErrorOf } from './status.ts'

interface Options<Response> {
  readonly client: Client
  readonly method: Pick<PeerMethod<never, unknown, never, Response>, 'path' | 'decodeResponse'>
  readonly request: PreparedMessage
  readonly greeting: Metadata
  readonly peer: string
  readonly deadlineMs: number
  readonly messageBytesMax: number
}

export interface PendingCall<Response> {
  readonly answer: Promise<Response>
  readonly cancel: () => void
}

/** Sends one request; resolves with the response or rejects with a PeerError. */
export function startCall<Response>(options: Options<Response>): PendingCall<Response> {
  const { client, method, request, greeting, peer, deadlineMs, messageBytesMax } = options
  if (request.length > messageBytesMax) {
    const message = `a request of ${request.length} bytes to ${peer} is over the limit of ${messageBytesMax} bytes`
    return { answer: Promise.reject(new PeerError('refused', message)), cancel: () => {} }
  }
  let call: ClientUnaryCall | undefined
  const answer = new Promise<Response>((resolve, reject) => {
    const done = (error: ServiceError | null, response?: Buffer): void => {
      if (error !== null) return reject(peerErrorOf(error, peer, error))
      try {
        resolve(method.decodeResponse(response!))
      } catch (cause) {
        reject(new PeerError('broken', `the response from ${peer} cannot be decoded`, { cause }))
      }
    }
    const deadline = Date.now() + deadlineMs
    call = client.makeUnaryRequest(method.path, asIs, asIs, asPayload(request), greeting, { deadline }, done)
  })
  return { answer, cancel: () => call?.cancel() }
}

/** Returns the gRPC status of a failed call, or undefined if the call failed without a status. */
export function statusOf(error: unknown): Partial<ServiceError> | undefined {
  return error instanceof PeerError ? (error.cause as Partial<ServiceError> | undefined) : undefined
}
