import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, createReadStream } from 'node:fs'
import { access, constants, stat } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { delimiter, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { asError } from '@gregor/base'
import { CommandError } from '../errors.ts'
import { isMessageVariable } from '../commands/queue/message-variables.ts'
import type { CommandInput, Ending, Program } from '../commands/queue/program.ts'
import { CommandGuard } from './command-guard.ts'
import { followStderr, StderrPipes } from './command-stderr.ts'
import { lastTasks } from './run.ts'

/** The time between SIGTERM and SIGKILL. */
const GRACE_MS = 5000
/** Each command has its own process group, so Ctrl-C does not reach it and it can be stopped with its children. */
const hasGroups = process.platform !== 'win32'

/** Rejects if the command cannot be started. If `keepsOutputFree` is set, all output of the command goes to stderr. */
export async function openProgram(
  [name = '', ...args]: readonly string[],
  { keepsOutputFree }: { readonly keepsOutputFree: boolean }
): Promise<Program> {
  // Windows has different rules for finding programs.
  if (hasGroups) await checkProgram(name)
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([key]) => !isMessageVariable(key)))
  // On Windows, child processes are killed when their parent exits.
  const guard = hasGroups ? new CommandGuard(warnOfOrphans) : undefined
  const pipes = new StderrPipes()
  const start = ({ variables }: CommandInput, stderr: number | 'pipe'): ChildProcess =>
    spawn(name, args, {
      env: { ...inherited, ...variables },
      stdio: ['pipe', keepsOutputFree ? process.stderr : 'inherit', stderr],
      detached: hasGroups
    })
  return {
    name,
    async run(input) {
      const pipe = pipes.open()
      let endOfStderr = pipe && followStderr(pipe.reader, process.stderr)
      let ending: Ending
      try {
        const child = start(input, pipe?.writer ?? 'pipe')
        guard?.watch(child)
        if (child.stderr) endOfStderr = followStderr(child.stderr as Socket, process.stderr)
        ending = await follow(child, input)
      } catch (error) {
        ending = { kind: 'not-started', why: asError(error).message }
      }
      if (pipe !== undefined) closeSync(pipe.writer)
      return { ...ending, stderr: (await endOfStderr?.()) ?? '' }
    }
  }
}

function warnOfOrphans({ message }: Error): void {
  process.stderr.write(`if this worker is killed, its commands will keep running: cannot start /bin/sh (${message})\n`)
}

async function follow(child: ChildProcess, { value, timeLimitMs }: CommandInput): Promise<Ending> {
  await once(child, 'spawn')
  // The command is allowed to exit without reading its input.
  child.stdin!.on('error', () => {}).end(value)
  const kill = (): void => signalAll(child, 'SIGKILL')
  let isLate = false
  let timer: NodeJS.Timeout | undefined
  const stop = (): void => {
    isLate = true
    signalAll(child, 'SIGTERM')
    timer = setTimeout(kill, GRACE_MS)
  }
  if (timeLimitMs !== undefined) timer = setTimeout(stop, timeLimitMs)
  lastTasks.add(kill)
  const [status, signal] = (await once(child, 'exit')) as [number | null, string | null]
  lastTasks.delete(kill)
  clearTimeout(timer)
  child.stdin!.destroy()
  if (!isLate) return status === null ? { kind: 'signal', signal: signal! } : { kind: 'exit', status }
  // Kill the command's child processes, so that they are not still running during the next attempt.
  kill()
  return { kind: 'time-limit' }
}

function signalAll(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (hasGroups) process.kill(-child.pid!, signal)
    else child.kill(signal)
  } catch {
    // All processes in the group have already exited.
  }
}

/** Runs before any message is acquired, because each failure to start the program wastes a delivery attempt. */
async function checkProgram(name: string): Promise<void> {
  const paths = name.includes('/') ? [name] : (process.env['PATH'] ?? '').split(delimiter).map((at) => join(at, name))
  for (const path of paths) if (await isExecutable(path)) return checkInterpreter(path)
  if (name.includes('/') && (await stat(name).catch(() => undefined))?.isFile() === true)
    throw new CommandError(`${name} is not executable; run \`chmod +x ${name}\``)
  const hint = /\s/.test(name) ? `; to run a shell command, write -- sh -c '…'` : name.includes('/') ? '' : ' in PATH'
  throw new CommandError(`there is no program ${JSON.stringify(name)}${hint}`)
}

async function checkInterpreter(path: string): Promise<void> {
  // A binary may be executable without being readable.
  const head = await text(createReadStream(path, { end: 255 })).catch(() => '')
  const interpreter = /^#![ \t]*([^ \t\n]+)/.exec(head)?.[1]
  if (interpreter !== undefined && !(await isExecutable(interpreter)))
    throw new CommandError(
      `${path} cannot be run: its shebang line specifies ${JSON.stringify(interpreter)}, which is not an executable program`
    )
}

async function isExecutable(path: string): Promise<boolean> {
  try {
    await access(path, constants.X_OK)
    return (await stat(path)).isFile()
  } catch {
    return false
  }
}
