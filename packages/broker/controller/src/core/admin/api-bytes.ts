import { ErrorCode, ProtocolError, Reader, Writer, type Api } from '@gregor/protocol'

/** Throws a ProtocolError if the bytes are malformed. */
export function decodeRequest<Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  body: Uint8Array,
  version: number
): Request {
  return api.decodeRequest(new Reader(Buffer.from(body)), version)
}

/** Throws a ProtocolError with UNKNOWN_SERVER_ERROR if the response cannot be encoded in that version. */
export function encodeResponse<Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  response: ResponseInput,
  version: number
): Buffer {
  const writer = new Writer()
  try {
    api.encodeResponse(writer, response, version)
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    const message = `the response to ${api.name} version ${version} cannot be encoded: ${why}`
    throw new ProtocolError(ErrorCode.UNKNOWN_SERVER_ERROR, message, { cause: error })
  }
  return writer.toBuffer()
}
