import { followLifeline } from './io/lifecycle/lifeline.ts'
import { readConfigOrExplain } from './io/read-config.ts'

export interface ServerOptions {
  /** Set if this process is a child of another `gregor server`, which supplies the config. */
  readonly ofHost?: string
}

/** `gregor server FILE`: runs one or more nodes in the foreground until SIGTERM or SIGINT. Returns the exit code. */
export async function runServer(file: string, { ofHost }: ServerOptions = {}): Promise<number> {
  followLifeline()
  if (ofHost !== undefined) {
    const { joinHost } = await import('./host/io/join-host.ts')
    const host = await joinHost()
    if (host === undefined) {
      console.error('--of-host is only for child processes of `gregor server`')
      return 1
    }
    try {
      const { runBroker } = await import('./run-broker.ts')
      return await runBroker(host.config, host)
    } finally {
      host.leave()
    }
  }
  const host = readConfigOrExplain(file)
  if (host === undefined) return 1
  if (host.processes.length > 1) {
    const { runHost } = await import('./host/run-host.ts')
    return runHost(file, host)
  }
  const { runBroker } = await import('./run-broker.ts')
  return runBroker({ ...host.file, warnings: host.warnings })
}
