import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { asError } from '@gregor/base'
import { adminIn } from '@gregor/admin'
import { type ClientSecurity, Cluster, dialWith, parseBootstrap, readClientFile } from '@gregor/client'
import { inputLines } from '../commands/produce/input-lines.ts'
import { CommandError, ExitCode, exitCodeOf, isExpected, messageOf } from '../errors.ts'
import { bootstrapAdvice, dialAdvice } from './advice.ts'
import { meterFits, ProgressMeter } from './progress-meter.ts'
import { readSecret } from './read-secret.ts'
import { StatusLine } from './status-line.ts'
import type { TerminalSession } from '../terminal-session.ts'
import type { Report } from '../report.ts'

export interface ClusterOptions {
  readonly bootstrap: string
  readonly timeout: number
  readonly json?: boolean
  /** A Kafka client properties file, as accepted by Kafka's own tools. */
  readonly commandConfig?: string
  /** The address of an admin port. This option exists only on commands that need a broker's local state. */
  readonly admin?: string
}

/** Runs a command on a cluster and prints its report. Resolves with the exit code; rejects only for bugs. */
export async function runOnCluster(
  options: ClusterOptions,
  command: (session: TerminalSession) => Promise<Report | void>
): Promise<ExitCode> {
  return run(options, async () => {
    const stopping = stopSignal()
    const meter = meterFits() ? new ProgressMeter(process.stderr, () => performance.now()) : undefined
    const statusLine = new StatusLine(process.stderr, () => performance.now())
    const security = await securityOf(options.commandConfig)
    const dialing = { timeoutMs: Math.round(options.timeout * 1000), advice: dialAdvice, ...security }
    const cluster = new Cluster({
      bootstrap: parseBootstrap(options.bootstrap, '--bootstrap'),
      dial: dialWith(dialing),
      advice: bootstrapAdvice
    })
    let input: typeof process.stdin | undefined
    const remark = (line: string): void => {
      meter?.clear()
      console.error(line)
    }
    try {
      return await command({
        cluster,
        clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
        pause: (delayMs, until = stopping) => wait(delayMs, undefined, { signal: until }).catch(() => {}),
        newId: () => randomBytes(16).toString('base64url'),
        stopping,
        print: (bytes) => print(bytes, stopping),
        remark,
        progress: (done, total) => meter?.show(done, total),
        status: (line) => statusLine.show(line),
        http: async (server, request) => (await import('./admin-http.ts')).adminHttp(dialing, server, request),
        httpStream: async (...call) => (await import('./admin-http.ts')).adminHttpStream(dialing, ...call),
        adminAddress: adminIn(options),
        input: (file) => (file === undefined ? (input = process.stdin) : chunksOf(file)),
        lines: (bytesMax, form) => inputLines((input = process.stdin), { ...form, bytesMax, remark }),
        secret: (prompt) => readSecret(prompt, stopping),
        terminal: process.stdout.isTTY
      })
    } finally {
      meter?.clear()
      statusLine.clear()
      cluster.close()
      // A failed command must exit even if there is more input.
      input?.destroy()
    }
  })
}

async function* chunksOf(file: string): AsyncGenerator<Buffer> {
  try {
    yield* createReadStream(file)
  } catch (cause) {
    throw new CommandError(`cannot read ${file}: ${asError(cause).message}`, { cause })
  }
}

export async function securityOf(file: string | undefined, option = '--command-config'): Promise<ClientSecurity> {
  return file === undefined ? {} : readClientFile(file, option)
}

export async function run(options: { json?: boolean }, command: () => Promise<Report | void>): Promise<ExitCode> {
  try {
    const report = await command()
    if (report === undefined) return ExitCode.ok
    await print(`${options.json === true ? JSON.stringify(report.json, undefined, 2) : report.text}\n`)
    return report.healthy === false ? ExitCode.failed : ExitCode.ok
  } catch (error) {
    if (isExpected(error)) {
      console.error(`gregor: ${messageOf(error)}`)
      return exitCodeOf(error)
    }
    if (process.env['GREGOR_TRACE'] !== undefined) throw error
    console.error(`gregor: ${asError(error).message} (unexpected; GREGOR_TRACE=1 shows the stack)`)
    return ExitCode.failed
  }
}

async function print(output: string | Uint8Array, stopping?: AbortSignal): Promise<void> {
  if (process.stdout.write(output) || stopping?.aborted === true) return
  const waiting = new AbortController()
  const { signal } = waiting
  try {
    await Promise.race([
      once(process.stdout, 'drain', { signal }),
      once(process.stdout, 'close', { signal }),
      ...(stopping === undefined ? [] : [once(stopping, 'abort', { signal })])
    ])
  } catch (error) {
    // A closed pipe (`gregor … | head`) is not an error.
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error
  } finally {
    waiting.abort()
  }
}

/**
 * A second signal is ignored if it arrives within this interval, because npm and `timeout` forward the signals that
 * they receive from the terminal.
 */
const REPEATED_SIGNAL_MS = 1000

/** If a second signal arrives, these cleanup tasks run before the signal kills the process. */
export const lastTasks = new Set<() => void>()

/** Aborts on the first SIGINT or SIGTERM, or when stdout is closed. The next signal kills the process immediately. */
function stopSignal(): AbortSignal {
  const stop = new AbortController()
  let firstSignalMs: number | undefined
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      firstSignalMs ??= performance.now()
      stop.abort()
      if (performance.now() - firstSignalMs <= REPEATED_SIGNAL_MS) return
      for (const task of lastTasks) task()
      process.removeAllListeners(signal)
      process.kill(process.pid, signal)
    })
  process.stdout.on('error', () => stop.abort())
  return stop.signal
}
