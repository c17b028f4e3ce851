import { InvalidInputError, KafkaError } from '@gregor/client'

export const ExitCode = { ok: 0, failed: 1, usage: 2 } as const
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode]

/** An expected failure that does not involve the cluster, such as an unreadable file. */
export class CommandError extends Error {
  override readonly name: string = 'CommandError'
}

/** Expected failures are printed as one line. Any other error is a bug. */
export const isExpected = (error: unknown): error is CommandError | KafkaError =>
  error instanceof CommandError || error instanceof KafkaError

export const exitCodeOf = (error: unknown): ExitCode =>
  error instanceof InvalidInputError ? ExitCode.usage : ExitCode.failed
