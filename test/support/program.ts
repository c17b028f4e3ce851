import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'

/** A child process with line-based input and output. */
export interface Program {
  /** The lines that the process has written to stdout so far. */
  readonly lines: readonly string[]
  /** The lines that the process has written to stderr so far. */
  readonly errors: readonly string[]
  readonly pid: number | undefined
  readonly running: boolean
  /** Writes a line to the standard input of the process. */
  tell(line: string): void
  signal(signal: NodeJS.Signals): void
  /** Sends SIGKILL and waits for the process to exit. */
  kill(): Promise<void>
  /** Resolves with the exit code, or null if the process was killed. */
  readonly ended: Promise<number | null>
}

/** The caller is responsible for stopping the program. */
export function startProgram(command: string, args: readonly string[]): Program {
  const child = spawn(command, args, { stdio: 'pipe' })
  const lines: string[] = []
  const errors: string[] = []
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line))
  createInterface({ input: child.stderr }).on('line', (line) => errors.push(line))
  child.stdin.on('error', () => {})
  const ended = once(child, 'close').then(([code]) => code as number | null)
  return {
    lines,
    errors,
    pid: child.pid,
    get running() {
      return child.exitCode === null && child.signalCode === null
    },
    tell: (line) => void child.stdin.write(`${line}\n`),
    signal: (signal) => void child.kill(signal),
    kill: async () => {
      child.kill('SIGKILL')
      await ended
    },
    ended
  }
}
