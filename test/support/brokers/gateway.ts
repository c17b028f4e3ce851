import { connect, createServer, type Socket } from 'node:net'
import { freePorts } from './ports.ts'

/** A TCP proxy on loopback, which stands in for a host name or a firewall. */
export interface Gateway {
  readonly port: number
  /** Resets all connections, and passes new ones to `port`. Without a port, new connections are refused. */
  switchTo(port: number | undefined): void
  close(): void
}

export async function startGateway(): Promise<Gateway> {
  const [port] = (await freePorts(1)) as [number]
  const sockets = new Set<Socket>()
  let target: number | undefined
  const join = (from: Socket, to: Socket): void => {
    sockets.add(from.setNoDelay())
    from.on('error', () => {}).pipe(to)
    from.on('close', () => {
      sockets.delete(from)
      to.destroy()
    })
  }
  const server = createServer((client) => {
    const broker = connect(target!, '127.0.0.1')
    join(client, broker)
    join(broker, client)
  })
  // If a new connection is closed gracefully, franz-go assumes that its TLS setting is wrong and fails its buffered
  // records.
  const switchTo = (next: number | undefined): void => {
    for (const socket of sockets) socket.resetAndDestroy()
    if (next === undefined) server.close()
    else if (target === undefined) server.listen(port, '127.0.0.1')
    target = next
  }
  return { port, switchTo, close: () => switchTo(undefined) }
}
