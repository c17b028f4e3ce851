/** The C library's message for a transient error, with advice for the operator. */
interface TransientError {
  readonly text: string
  readonly advice?: string
}

/** Transient errors by code. None of them indicates a failing disk or damaged data. */
const transientErrors = {
  ENFILE: {
    text: 'Too many open files in system',
    advice: 'the system-wide limit on open files has been reached: raise fs.file-max (sysctl)'
  },
  EMFILE: {
    text: 'Too many open files',
    advice:
      'the process has reached its limit of open files and connections: raise the limit (LimitNOFILE in systemd, ulimit -n, --ulimit nofile in Docker)'
  },
  ENOSPC: {
    text: 'No space left on device',
    advice:
      'the disk is full or has no inodes left (df -h, df -i): free some space or, if the broker is running, shorten the retention of topics'
  },
  EDQUOT: {
    text: 'Disk quota exceeded',
    advice:
      "the disk quota of the broker's user is exhausted: raise it or, if the broker is running, shorten the retention of topics"
  },
  ENOMEM: {
    text: 'Cannot allocate memory',
    advice: 'the machine has no memory left: add memory, or stop other processes'
  },
  EAGAIN: { text: 'Resource temporarily unavailable' },
  EINTR: { text: 'Interrupted system call' }
} as const satisfies Record<string, TransientError>

export type TransientErrorCode = keyof typeof transientErrors

const codes = Object.keys(transientErrors) as readonly TransientErrorCode[]

/**
 * Returns the code of a transient error, or undefined for any other error. A transient error goes away once the
 * resource is available again, so callers should retry instead of giving up on a file, a disk or the process.
 */
export function transientErrorCode(error: unknown): TransientErrorCode | undefined {
  if (typeof error !== 'object' || error === null) return undefined
  const { code, message, cause } = error as { readonly code?: unknown; readonly message?: unknown; cause?: unknown }
  const known = codes.find((passes) => passes === code)
  if (known !== undefined || isSystemCode(code)) return known
  return transientErrorCode(cause) ?? codes.find((passes) => isNamedIn(String(message), passes))
}

/**
 * A LevelDB error message contains the description of the error. A message from a Node worker contains the error code
 * instead ("Worker initialization failure: EMFILE").
 */
function isNamedIn(message: string, code: TransientErrorCode): boolean {
  return message.includes(transientErrors[code].text) || message.endsWith(`: ${code}`)
}

/** Returns advice for the operator, or undefined if the only option is to wait. */
export function shortageAdvice(code: TransientErrorCode): string | undefined {
  const entry: TransientError = transientErrors[code]
  return entry.advice
}

function isSystemCode(code: unknown): boolean {
  return typeof code === 'string' && /^E[A-Z0-9]+$/.test(code)
}
