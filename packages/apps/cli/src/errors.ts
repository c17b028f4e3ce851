import { type InputNames, InvalidInputError, KafkaError } from '@gregor/client'

export const ExitCode = { ok: 0, failed: 1, usage: 2 } as const
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode]

/** An expected failure that does not involve the cluster, such as an unreadable file. */
export class CommandError extends Error {
  override readonly name: string = 'CommandError'
}

/** Expected failures are printed as one line. Any other error is a bug. */
export const isExpected = (error: unknown): error is CommandError | KafkaError =>
  error instanceof CommandError || error instanceof KafkaError

/** For example, the field "backoffMaxMs" is the flag --backoff-max. */
const kebab = (field: string): string =>
  field
    .replace(/Ms$/, '')
    .replaceAll(/(?=[A-Z])/g, '-')
    .toLowerCase()
const flagNames: InputNames = { field: (name) => `--${kebab(name)}`, empty: (name) => `--no-${kebab(name)}` }

export const messageOf = (error: CommandError | KafkaError): string =>
  error instanceof KafkaError ? error.messageWith(flagNames) : error.message

export const exitCodeOf = (error: unknown): ExitCode =>
  error instanceof InvalidInputError ? ExitCode.usage : ExitCode.failed
