import { createServer, type Server } from 'node:net'
import { type HostPort, whereToListen } from '@gregor/base'
import type { NodeConfig } from '../../config/node-config.ts'
import { clientListenFailure, peerListenFailure } from '../../node/listen-problem.ts'

/**
 * Rejects if this node cannot listen on its ports. This check reports the problem early, because the node does not bind
 * the ports until it has opened its directories and joined the cluster.
 */
export async function checkPorts({ rpc, clientListeners }: Pick<NodeConfig, 'rpc' | 'clientListeners'>): Promise<void> {
  const probes: Server[] = []
  try {
    probes.push(await listen(rpc, (error) => peerListenFailure(rpc, error)))
    for (const listener of clientListeners) probes.push(await listen(listener, clientListenFailure))
  } finally {
    await Promise.all(probes.map((probe) => new Promise((resolve) => probe.close(resolve))))
  }
}

function listen(address: HostPort, explain: (error: Error) => Error): Promise<Server> {
  return new Promise((resolve, reject) => {
    const probe = createServer((socket) => socket.destroy())
    probe.once('error', (error) => reject(explain(error)))
    probe.listen(whereToListen(address), () => resolve(probe))
  })
}
