import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { LIFELINE_VARIABLE } from '../../io/lifecycle/lifeline.ts'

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

interface SpawnSettings {
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined
  /** The `gregor` command to run, if the broker should run a different version. Defaults to this version's command. */
  readonly command?: string | undefined
}

/** The broker stops when this process exits. */
export function spawnBroker(
  propertiesFile: string,
  onLine: (line: string) => void,
  settings: SpawnSettings
): BrokerProcess {
  const environment = { ...settings.environment, [LIFELINE_VARIABLE]: '1' }
  const child = spawnGregor(['server', propertiesFile], { ...settings, environment, stdio: 'pipe' })
  if (child.pid === undefined) {
    child.on('error', () => {})
    throw new Error(`${child.spawnfile} cannot run the brokers: set GREGOR_NODE to the path of a Node.js executable`)
  }
  for (const stream of [child.stdout!, child.stderr!]) createInterface({ input: stream }).on('line', onLine)
  return asBrokerProcess(child)
}

/**
 * Starts `gregor` in its own process group, so that Ctrl-C reaches only the parent. The parent then shuts the brokers
 * down cleanly. Set the GREGOR_NODE environment variable to use a different Node executable.
 */
export function spawnGregor(
  args: readonly string[],
  options: Pick<SpawnOptions, 'stdio' | 'serialization'> & SpawnSettings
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
