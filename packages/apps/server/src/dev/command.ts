import { once } from 'node:events'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isatty } from 'node:tty'
import { addressText, asError } from '@gregor/base'
import { count } from '@gregor/base/format'
import { onHangup } from '../io/lifecycle/hangup.ts'
import { portProblem } from './io/free-ports.ts'
import { type LocalCluster, startLocalCluster } from './io/local-cluster.ts'
import { type LocalBrokerLayout, type LocalClusterLayout, layOutCluster } from './layout.ts'

export interface DevOptions {
  readonly brokers: number
  readonly host: string
  readonly port: number
  readonly rpcPort: number
  readonly adminPort: number
  readonly data: string
  readonly fileRoots?: string
}

const colours = [36, 35, 33, 32, 34, 31]

/** `gregor dev`: runs a local cluster in the foreground until Ctrl-C. Returns the exit code. */
export async function runDevCluster(options: DevOptions, print: (line: string) => void): Promise<number> {
  const layout = layOutCluster({
    host: options.host,
    folder: resolve(options.data),
    count: options.brokers,
    ports: { kafka: options.port, rpc: options.rpcPort, admin: options.adminPort }
  })
  const problems = await takenPorts(layout)
  if (problems.length > 0) {
    for (const problem of problems) print(problem)
    return 1
  }

  const paint = (id: number, text: string) =>
    isatty(1) ? `\u001B[${colours[id % colours.length]}m${text}\u001B[0m` : text
  const stopper = stopRequests()
  const stopping = stopper.signal
  const startedMs = performance.now()
  const report = (id: number, line: string): void => print(`${paint(id, `broker ${id} |`)} ${line}`)
  const printLog = async (id: number, line: string): Promise<void> => {
    // Log lines are formatted here, so that the brokers do not have to load the formatter during startup.
    const { prettyLine } = await import('../io/monitoring/pretty-line.ts')
    for (const part of prettyLine(line).trimEnd().split('\n')) report(id, part)
  }
  const cluster = await startLocalCluster({
    layout,
    settings: options.fileRoots ? { 'connect.file.roots': absolutePaths(options.fileRoots) } : {},
    onLine: (id, line) => void printLog(id, line),
    // Node 20 spends 0.2 s reading the extra CA certificates on every start, and only connectors need them here.
    environment: {
      GREGOR_LOG_FORMAT: 'json',
      GREGOR_CHILD_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
      NODE_EXTRA_CA_CERTS: undefined
    }
  }).catch((error: unknown) => print(`The cluster did not start: ${asError(error).message}.`))
  if (cluster === undefined) return 1
  for (const { id } of layout.brokers) {
    void keepRunning(cluster, id, stopping, (line) => report(id, line))
  }
  const stopped = stopping.aborted ? Promise.resolve() : once(stopping, 'abort')
  const failure = await Promise.race([stopped.then(() => undefined), cluster.ready(60_000).catch(asError)])
  if (failure !== undefined) print(`The cluster did not start: ${failure.message}.`)
  else if (!stopping.aborted) {
    for (const line of banner(layout, Math.round(performance.now() - startedMs))) print(line)
    await stopped
  }
  // Abort now. Otherwise, after a failed start, the brokers would be restarted as soon as they stop.
  stopper.abort()
  print('Stopping the brokers …')
  await cluster.stop(30_000)
  print(`Stopped. The data stays in ${shorten(layout.folder)}.`)
  return failure === undefined ? 0 : 1
}

const absolutePaths = (list: string): string =>
  list
    .split(',')
    .filter((path) => path.trim() !== '')
    .map((path) => resolve(path.trim()))
    .join(',')

async function takenPorts(layout: LocalClusterLayout): Promise<string[]> {
  const uses: [(broker: LocalBrokerLayout) => number, string, string][] = [
    [(broker) => broker.kafkaPort, 'Kafka clients', 'GREGOR_PORT or --port'],
    [(broker) => broker.rpcPort, 'the other brokers (gRPC)', 'GREGOR_RPC_PORT or --rpc-port'],
    [(broker) => broker.adminPort, 'the console and metrics', 'GREGOR_ADMIN_PORT or --admin-port']
  ]
  const found: string[] = []
  for (const broker of layout.brokers) {
    for (const [portOf, purpose, setting] of uses) {
      const port = portOf(broker)
      const problem = await portProblem(layout.host, port)
      if (problem === undefined) continue
      const why = problem === 'EADDRINUSE' ? 'is in use by another process' : `cannot be used (${problem})`
      found.push(
        `Port ${port} of broker ${broker.id}, for ${purpose}, ${why}. Change the ports with ${setting} (the first of ${layout.brokers.length} ports).`
      )
    }
  }
  return found
}

const defaultBootstrap = '127.0.0.1:9092'

function banner(layout: LocalClusterLayout, tookMs: number): string[] {
  const addresses = layout.brokers.map(({ kafkaPort: port }) => addressText({ host: layout.host, port }))
  const [first, ...others] = layout.brokers
  const admin = `http://${addressText({ host: layout.host, port: first!.adminPort })}`
  const alsoOn = others.length === 0 ? '' : `  (other brokers: ${others.map(({ adminPort }) => adminPort).join(', ')})`
  return [
    '',
    `  Gregor is up: ${count(layout.brokers.length, 'broker')} after ${tookMs} ms`,
    '',
    `  Connect Kafka clients to   ${addresses.join(',')}`,
    `  Console                    ${admin}/console/`,
    `  HTTP and schema registry   ${admin}`,
    `  Metrics                    ${admin}/metrics${alsoOn}`,
    `  Health                     ${admin}/healthz and /readyz`,
    `  Data                       ${shorten(layout.folder)}`,
    '',
    '  Next, try this in another terminal:',
    // In a clone of the repository, the commands are not on the PATH.
    ...(process.env['npm_lifecycle_event'] === undefined ? [] : [`    export PATH=${binDirectory()}:$PATH`]),
    ...(addresses[0] === defaultBootstrap ? [] : [`    export GREGOR_BOOTSTRAP=${addresses[0]}`]),
    '    gregor topics create greetings',
    '    echo hello | gregor produce greetings',
    '    gregor consume greetings',
    `    curl -s ${admin}/metrics | grep replicamanager_underreplicated`,
    ...(others.length === 0
      ? []
      : [
          `    kill -9 $(cat ${join(shorten(layout.folder), 'broker-2', 'pid')})   # it restarts after ${RESTART_DELAY_MS / 1000} s`,
          '    gregor doctor                                  # while that broker is down, shows what is wrong and what to do'
        ]),
    '',
    '  Ctrl-C stops all brokers cleanly.',
    ''
  ]
}

function binDirectory(): string {
  return join(dirname(process.env['npm_package_json'] ?? resolve('package.json')), 'node_modules', '.bin')
}

/** npm forwards the signals that it receives from the terminal, so one Ctrl-C can arrive twice. */
const REPEATED_SIGNAL_MS = 1000

/**
 * The controller aborts on a signal, or when the output is closed. A later signal ends this process at once, and the
 * brokers then finish their shutdown by themselves.
 */
function stopRequests(): AbortController {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      abort()
      setTimeout(() => process.removeAllListeners(signal), REPEATED_SIGNAL_MS).unref()
    })
  }
  onHangup({ closed: abort, reload: abort })
  process.stdout.on('error', abort)
  return controller
}

const RESTART_DELAY_MS = 3000
const RESTARTS_MAX = 20

/** If a broker exits unexpectedly, restarts it after a delay. The number of restarts is limited. */
async function keepRunning(
  cluster: LocalCluster,
  id: number,
  stopping: AbortSignal,
  report: (line: string) => void
): Promise<void> {
  for (let restarts = 0; restarts < RESTARTS_MAX; restarts++) {
    const { code, signal } = await cluster.process(id).ended
    if (stopping.aborted) return
    report(`exited (${signal ?? `exit code ${code}`}); restarting in ${RESTART_DELAY_MS / 1000} s`)
    await sleep(RESTART_DELAY_MS, undefined, { signal: stopping }).catch(() => {})
    if (stopping.aborted) return
    const started = await cluster.start(id)
    // The other brokers may have been stopped while this one was being started.
    if (stopping.aborted) started.signal('SIGTERM')
  }
  report(`exited ${RESTARTS_MAX} times and will not be restarted again`)
}

function shorten(directory: string): string {
  const home = homedir()
  return directory.startsWith(`${home}/`) ? `~${directory.slice(home.length)}` : directory
}
