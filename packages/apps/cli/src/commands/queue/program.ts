import type { Verdict } from '@gregor/client'

export interface CommandInput {
  /** Written to the command's standard input. */
  readonly value: Uint8Array
  readonly variables: Readonly<Record<string, string>>
  readonly timeLimitMs: number | undefined
}

export type Ending = (
  | { readonly kind: 'exit'; readonly status: number }
  | { readonly kind: 'signal'; readonly signal: string }
  | { readonly kind: 'time-limit' }
  | { readonly kind: 'not-started'; readonly why: string }
) & {
  /** The end of the command's standard error. */
  readonly stderr?: string
}

export interface Program {
  readonly name: string
  /** Never rejects. */
  readonly run: (input: CommandInput) => Promise<Ending>
}

/** EX_DATAERR from sysexits.h, which means invalid input. Programs that crash exit with other statuses. */
const REJECT_STATUS = 65

export function verdictOf(ending: Ending): Exclude<Verdict, 'renew' | 'return'> {
  if (ending.kind !== 'exit') return 'release'
  if (ending.status === 0) return 'accept'
  return ending.status === REJECT_STATUS ? 'reject' : 'release'
}

/** Shells and `env` exit with these statuses if they cannot run a program. */
export const isNotRunnable = (ending: Ending): boolean =>
  ending.kind === 'exit' && (ending.status === 126 || ending.status === 127)

export function endingText(ending: Ending): string {
  switch (ending.kind) {
    case 'exit':
      return `exit status ${ending.status}`
    case 'signal':
      return `ended by ${ending.signal}`
    case 'time-limit':
      return 'stopped at the time limit'
    case 'not-started':
      return ending.why
  }
}

/** Returns the error text for the dead letter of a failed message, or undefined if its command succeeded. */
export const errorTextOf = (ending: Ending): string | undefined =>
  verdictOf(ending) === 'accept' ? undefined : `${endingText(ending)}\n${ending.stderr ?? ''}`.trimEnd()
