import type { Socket } from 'node:net'
import { asBrokerProcess, type BrokerProcess, spawnGregor } from '../../dev/io/broker-process.ts'
import type { AdminAnswer } from '../../node/admin-answers.ts'
import type { ProcessConfig } from '../host-config.ts'
import type { FromProcess, ToProcess } from '../messages.ts'
import { PendingRequests } from '../pending-requests.ts'

/** A broker process of this host. */
export interface HostProcess extends BrokerProcess {
  /** Resolves when it serves clients; never when it ends before. */
  readonly ready: Promise<void>
  /** What its admin server answers to a URL; undefined when it has ended. */
  ask(url: string): Promise<AdminAnswer | undefined>
  /** Gives it an HTTP connection, of which `first` was read already; false = it does not serve. */
  handOver(socket: Socket, first: Buffer): boolean
}

/** Starts a broker process that writes to the log of this one, and ends with this one. `response`: for the whole host. */
export function startProcess(
  file: string,
  { config, properties }: ProcessConfig,
  response: (url: string) => Promise<AdminAnswer>
): HostProcess {
  // The id is for people who look for a process with ps.
  const child = spawnGregor(['server', file, '--of-host', String(config.nodeId)], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    // Metrics are long texts.
    serialization: 'advanced',
    // systemd waits for the whole host.
    environment: { NOTIFY_SOCKET: undefined }
  })
  // A message to a process that is ending is lost.
  child.on('error', () => {})
  const tell = (message: ToProcess): void => void child.send(message, () => {})
  tell({ type: 'start', file, properties })
  const process = asBrokerProcess(child)
  const requests = new PendingRequests(tell, response)
  void process.ended.then(() => requests.end())
  let isReady = false
  const ready = new Promise<void>((resolve) => {
    child.on('message', (message: FromProcess) => {
      if (message.type !== 'ready') return requests.take(message)
      isReady = true
      resolve()
    })
  })
  return Object.assign(process, {
    ready,
    ask: async (url: string) => (child.connected ? requests.ask(url) : undefined),
    handOver: (socket: Socket, first: Buffer) => {
      if (!isReady || !child.connected) return false
      // Destroying it here closes only the descriptor of this process.
      child.send({ type: 'connection', first } satisfies ToProcess, socket, { keepOpen: true }, () => socket.destroy())
      return true
    }
  })
}
