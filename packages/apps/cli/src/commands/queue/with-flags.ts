import { ConflictError } from '@gregor/admin'
import { InvalidInputError } from '@gregor/client'

/** Replaces field names in the operation's errors with flags. For example, "backoffMaxMs" becomes --backoff-max. */
export function withFlags(error: unknown): never {
  if (error instanceof InvalidInputError || error instanceof ConflictError)
    error.message = error.message
      .replace('an empty "deadLetters"', '--no-dead-letters')
      .replaceAll(/"(\w+?)(?:Ms)?"/g, (_, field: string) => `--${field.replaceAll(/(?=[A-Z])/g, '-').toLowerCase()}`)
  throw error
}
