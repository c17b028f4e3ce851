import { ErrorCode } from '../errors.ts'
import { malformed, ProtocolError } from './protocol-error.ts'

/** Throws if the schema of `message` does not have this version. */
export function checkVersion(message: string, version: number, min: number, max: number): void {
  if (version < min || version > max) {
    throw new ProtocolError(ErrorCode.UNSUPPORTED_VERSION, `${message} has versions ${min} to ${max}, not ${version}`)
  }
}

/** Throws an error for a non-ignorable field that is set but does not exist in this version. */
export function notInVersion(field: string, version: number): never {
  throw new ProtocolError(ErrorCode.UNSUPPORTED_VERSION, `${field} cannot be sent in version ${version}`)
}

/** Throws an error because a field is null in a version in which it is not nullable. */
export function nullNotAllowed(field: string, version: number): never {
  throw malformed(`${field} must not be null in version ${version}`)
}

/** The default value of bytes fields in generated codecs. @public */
export const NO_BYTES: Buffer = Buffer.alloc(0)
