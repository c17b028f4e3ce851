import type { Socket } from 'node:net'
import type { NodeConfig } from '../../config/node-config.ts'
import { configSources } from '../../io/read-config.ts'
import type { AdminResponse } from '../../node/admin/admin-responses.ts'
import type { GregorNode } from '../../node/start-node.ts'
import { readProcessConfig } from '../host-config.ts'
import type { FromProcess, ToProcess } from '../messages.ts'
import { PendingRequests } from '../pending-requests.ts'

export interface Host {
  readonly config: NodeConfig
  ready(): void
  serve(node: Pick<GregorNode, 'answer' | 'accept'>): void
  /**
   * Asks the host for its combined metrics or health status. The request is made on behalf of a connection that the
   * host handed over to this process.
   */
  readonly ask: (url: string) => Promise<AdminResponse>
  /** Disconnects from the host so that this process can exit. */
  leave(): void
}

/** Receives this process's config from its parent. Returns undefined if the parent is not a `gregor server`. */
export async function joinHost(): Promise<Host | undefined> {
  if (process.send === undefined) return undefined
  const send = (message: FromProcess): void => void process.send?.(message)
  // A host process that is killed with kill -9 may be restarted immediately, so this process must exit without delay to
  // release its ports and directories.
  const onOrphaned = (): void => void process.kill(process.pid, 'SIGKILL')
  process.on('disconnect', onOrphaned)
  const { file, properties } = await new Promise<Extract<ToProcess, { type: 'start' }>>((resolve) => {
    process.once('message', (message: ToProcess) => message.type === 'start' && resolve(message))
  })
  let requests: PendingRequests
  return {
    config: readProcessConfig(file, properties, configSources),
    ready: () => send({ type: 'ready' }),
    serve: (node) => {
      requests = new PendingRequests(send, (url) => node.answer(url))
      process.on('message', (message: ToProcess, socket) => {
        if (message.type === 'ask' || message.type === 'answer') requests.take(message)
        else if (message.type === 'connection' && socket) node.accept(socket as Socket, Buffer.from(message.first))
      })
    },
    // A response always arrives, because this process does not outlive the host.
    ask: async (url) => (await requests.ask(url))!,
    leave: () => {
      process.off('disconnect', onOrphaned)
      if (process.connected) process.disconnect()
    }
  }
}
