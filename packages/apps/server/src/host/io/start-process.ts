import type { Socket } from 'node:net'
import { asBrokerProcess, type BrokerProcess, spawnGregor } from '../../dev/io/broker-process.ts'
import type { AdminResponse } from '../../node/admin/admin-responses.ts'
import type { ProcessConfig } from '../host-config.ts'
import type { FromProcess, ToProcess } from '../messages.ts'
import { PendingRequests } from '../pending-requests.ts'

export interface HostProcess extends BrokerProcess {
  /** Resolves when the broker is serving clients. Never settles if the process exits first. */
  readonly ready: Promise<void>
  /** Forwards a request to the broker's admin server. Resolves with undefined if the process has exited. */
  ask(url: string): Promise<AdminResponse | undefined>
  /** Hands over an HTTP connection. `first` holds the bytes already read. Returns false if the broker is not ready. */
  handOver(socket: Socket, first: Buffer): boolean
}

/** The child process shares its parent's log output and exits with its parent. `respond` handles host-wide requests. */
export function startProcess(
  file: string,
  { config, properties }: ProcessConfig,
  respond: (url: string) => Promise<AdminResponse>
): HostProcess {
  // The id argument is only there to identify the process in `ps`.
  const child = spawnGregor(['server', file, '--of-host', String(config.nodeId)], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    // Advanced serialization is faster for long strings such as metrics.
    serialization: 'advanced',
    // Only the host notifies systemd. It does so once all brokers are ready.
    environment: { NOTIFY_SOCKET: undefined }
  })
  // Ignore the error that occurs if a message is sent while the process is exiting.
  child.on('error', () => {})
  const send = (message: ToProcess): void => void child.send(message, () => {})
  send({ type: 'start', file, properties })
  const process = asBrokerProcess(child)
  const requests = new PendingRequests(send, respond)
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
      // Destroying the socket here only closes this process's descriptor.
      child.send({ type: 'connection', first } satisfies ToProcess, socket, { keepOpen: true }, () => socket.destroy())
      return true
    }
  })
}
