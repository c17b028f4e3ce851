import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { until } from '../until.ts'

/** A network namespace that has only a loopback interface. */
export interface Network {
  /** The prefix that runs a command inside the namespace. */
  readonly inside: readonly string[]
  /** Stop all processes in the namespace before calling this method. */
  stop(): Promise<void>
}

/**
 * Returns true if this process can create a network namespace. Otherwise, it prints a notice that lists the skipped
 * checks.
 */
export function networkPossible(unchecked: string): boolean {
  if (spawnSync('unshare', ['--net', 'ip', 'link', 'set', 'lo', 'up']).status === 0) return true
  console.info(`no network can be made here, which takes root, unshare and ip: ${unchecked}`)
  return false
}

/** Creates a network namespace that has only addresses of the given family. */
export async function startNetwork(family: 'IPv4' | 'IPv6'): Promise<Network> {
  const other = family === 'IPv4' ? '-6' : '-4'
  const keeper = spawn(
    'unshare',
    ['--net', 'sh', '-c', `ip link set lo up && ip ${other} addr flush dev lo && echo up && exec sleep infinity`],
    { stdio: ['ignore', 'pipe', 'inherit'] }
  )
  let said = ''
  keeper.stdout.setEncoding('utf8').on('data', (text: string) => (said += text))
  await until('the network is up', () => said.includes('up') || hasEnded(keeper))
  if (hasEnded(keeper)) throw new Error(`no network with only ${family}: ended with ${keeper.exitCode}`)
  return {
    inside: ['nsenter', '-t', String(keeper.pid), '--net'],
    async stop() {
      if (hasEnded(keeper)) return
      keeper.kill('SIGKILL')
      await once(keeper, 'exit')
    }
  }
}

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null
