import { ErrorCode } from '../errors.ts'

/** Thrown for bytes or values that violate the protocol. `code` is the error code to use if a response is sent. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError'
  readonly code: ErrorCode

  constructor(code: ErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** Malformed input is reported as INVALID_REQUEST. */
export const malformed = (message: string): ProtocolError => new ProtocolError(ErrorCode.INVALID_REQUEST, message)

/** A value that cannot be encoded is an internal error, so it is reported as UNKNOWN_SERVER_ERROR. */
export const unencodable = (message: string): ProtocolError =>
  new ProtocolError(ErrorCode.UNKNOWN_SERVER_ERROR, message)
