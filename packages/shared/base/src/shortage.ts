/** A temporary error: its text in the C library, and what an operator can do. */
interface Passing {
  readonly text: string
  readonly advice?: string
}

/** By error code. None of these means that a disk fails or that data are damaged. */
const passing = {
  ENFILE: {
    text: 'Too many open files in system',
    advice: 'the system-wide limit on open files has been reached: raise fs.file-max (sysctl)'
  },
  EMFILE: {
    text: 'Too many open files',
    advice:
      'the process has reached its limit of open files and connections: raise it (LimitNOFILE in systemd, ulimit -n, --ulimit nofile in Docker)'
  },
  ENOSPC: {
    text: 'No space left on device',
    advice: 'the disk is full or has no inodes left (df -h, df -i): free some space, or shorten the retention of topics'
  },
  EDQUOT: {
    text: 'Disk quota exceeded',
    advice: "the disk quota of the broker's user is exhausted: raise it, or shorten the retention of topics"
  },
  ENOMEM: {
    text: 'Cannot allocate memory',
    advice: 'the machine has no memory left: add memory, or stop other processes'
  },
  EAGAIN: { text: 'Resource temporarily unavailable' },
  EINTR: { text: 'Interrupted system call' }
} as const satisfies Record<string, Passing>

export type PassingCode = keyof typeof passing

const codes = Object.keys(passing) as readonly PassingCode[]

/**
 * The code of a temporary error, which passes when others release the resource: retry, and do not give up a file, a disk or the
 * process. Undefined for every other error.
 */
export function passingCode(error: unknown): PassingCode | undefined {
  if (typeof error !== 'object' || error === null) return undefined
  const { code, message, cause } = error as { readonly code?: unknown; readonly message?: unknown; cause?: unknown }
  const known = codes.find((passes) => passes === code)
  if (known !== undefined || isSystemCode(code)) return known
  return passingCode(cause) ?? codes.find((passes) => isToldBy(String(message), passes))
}

/** LevelDB reports the text; Node threads that cannot start report the code: "Worker initialization failure: EMFILE". */
function isToldBy(message: string, code: PassingCode): boolean {
  return message.includes(passing[code].text) || message.endsWith(`: ${code}`)
}

/** What an operator can do about it; undefined when there is nothing to do but wait. */
export function shortageAdvice(code: PassingCode): string | undefined {
  const entry: Passing = passing[code]
  return entry.advice
}

function isSystemCode(code: unknown): boolean {
  return typeof code === 'string' && /^E[A-Z0-9]+$/.test(code)
}
