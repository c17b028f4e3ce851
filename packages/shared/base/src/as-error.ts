import { isNativeError } from 'node:util/types'

/** Converts a thrown value to an Error, so that it has a message and can be used as the `cause` of another error. */
export function asError(thrown: unknown): Error {
  return isNativeError(thrown) ? thrown : new Error(String(thrown))
}
