import { spawn } from 'node:child_process'
import { once } from 'node:events'

export interface RunResult {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface RunOptions {
  readonly input?: string
  readonly timeoutMs?: number
  readonly environment?: Readonly<Record<string, string>>
  /** The working directory. */
  readonly cwd?: string
}

/** Runs a program to completion, or kills it if it times out. Rejects if the program cannot be started. */
export async function run(command: string, args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  // Node's pipes are sockets, so bash can mistake them for a remote login and run ~/.bashrc, which would pollute the
  // output.
  const child = spawn(command, command === 'bash' ? ['--norc', ...args] : args, {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: { ...process.env, ...options.environment },
    cwd: options.cwd,
    timeout: options.timeoutMs ?? 60_000,
    killSignal: 'SIGKILL'
  })
  const output = { stdout: '', stderr: '' }
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output.stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output.stderr += text))
  child.stdin.on('error', () => {}).end(options.input ?? '')
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, ...output }
}

/** Like `run`, but rejects if the program fails. The error contains the program's output. */
export async function runOk(command: string, args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const result = await run(command, args, options)
  if (result.code === 0) return result
  const said = `${result.stdout.slice(-2000)}${result.stderr.slice(-2000)}`
  throw new Error(`${command} ${args.join(' ')} ended with ${result.code}:\n${said}`)
}
