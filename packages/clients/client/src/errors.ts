/** How the command ends: success, a failure, or an invalid command line. */
export const ExitCode = { ok: 0, failed: 1, usage: 2 } as const
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode]

/** A failure that is reported in one line: what happened, and the next step. Never shown with a stack trace. */
export class CommandError extends Error {
  readonly exitCode: ExitCode
  /** Kafka's error code, where a broker has refused something. */
  readonly errorCode: number | undefined

  constructor(
    message: string,
    options: { readonly exitCode?: ExitCode; readonly errorCode?: number; readonly cause?: unknown } = {}
  ) {
    super(message, { cause: options.cause })
    this.name = 'CommandError'
    this.exitCode = options.exitCode ?? ExitCode.failed
    this.errorCode = options.errorCode
  }
}

/** The command line is invalid: exit code 2. */
export const usageError = (message: string): CommandError => new CommandError(message, { exitCode: ExitCode.usage })

/** A line of the input is too long. */
export class LongLineError extends CommandError {
  /** `line` is counted from 1. */
  constructor(line: number, bytesMax: number) {
    super(`line ${line} has more than ${bytesMax} bytes`)
  }
}
