import { isNativeError } from 'node:util/types'

/** Converts a thrown value to an Error, so that it has a message and can be a cause. */
export function asError(thrown: unknown): Error {
  return isNativeError(thrown) ? thrown : new Error(String(thrown))
}
