import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'

export interface ProcessEnd {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

export interface BrokerProcess {
  readonly pid: number
  readonly ended: Promise<ProcessEnd>
  readonly running: boolean
  signal(signal: NodeJS.Signals): void
}

/** The bundle (scripts/bundle.mjs) is at a different depth than the packages' compiled files. */
const toPackage = import.meta.url.endsWith('.cjs') ? '..' : '../../..'
const bin = fileURLToPath(new URL(`${toPackage}/bin/gregor.cjs`, import.meta.url))

export function spawnBroker(options: {
  readonly propertiesFile: string
  readonly onLine: (line: string) => void
  readonly environment?: Readonly<Record<string, string | undefined>>
  /** The `gregor` command of another version. Defaults to this version's command. */
  readonly command?: string
}): BrokerProcess {
  const child = spawnGregor(['server', options.propertiesFile], {
    stdio: ['ignore', 'pipe', 'pipe'],
    environment: options.environment,
    command: options.command
  })
  if (child.pid === undefined) {
    child.on('error', () => {})
    throw new Error(`${child.spawnfile} cannot run the brokers: set GREGOR_NODE to the path of a Node.js executable`)
  }
  for (const stream of [child.stdout!, child.stderr!]) createInterface({ input: stream }).on('line', options.onLine)
  return asBrokerProcess(child)
}

/**
 * Starts `gregor`, or `command`, in its own process group. Ctrl-C therefore reaches only the parent, which shuts the
 * brokers down cleanly. The GREGOR_NODE environment variable selects the Node executable; the default is the current
 * one.
 */
export function spawnGregor(
  args: readonly string[],
  options: Pick<SpawnOptions, 'stdio' | 'serialization'> & {
    readonly environment?: Readonly<Record<string, string | undefined>> | undefined
    readonly command?: string | undefined
  }
): ChildProcess {
  const { environment, command = bin, ...others } = options
  const env = { ...process.env, ...environment }
  return spawn(env['GREGOR_NODE'] || process.execPath, [command, ...args], { ...others, detached: true, env })
}

export function asBrokerProcess(child: ChildProcess): BrokerProcess {
  const ended = new Promise<ProcessEnd>((resolve) => {
    child.once('exit', (code, signal) => resolve({ code, signal }))
    // There is no exit event if the process could not be spawned.
    child.on('error', () => child.pid === undefined && resolve({ code: null, signal: null }))
  })
  return {
    pid: child.pid!,
    ended,
    get running() {
      return child.exitCode === null && child.signalCode === null
    },
    signal: (signal) => void child.kill(signal)
  }
}
