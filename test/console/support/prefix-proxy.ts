import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { freePorts } from '../../support/brokers/ports.ts'

/** Starts a reverse proxy that serves `target` below `prefix`. Like nginx, it opens a connection for each request. */
export async function startPrefixProxy(target: string, prefix: string, added: Readonly<Record<string, string>>) {
  const server = createServer((incoming, outgoing) => {
    if (!incoming.url!.startsWith(prefix)) return void outgoing.writeHead(404).end()
    const options = { method: incoming.method, headers: { ...incoming.headers, connection: 'close', ...added } }
    const forwarded = request(target + incoming.url!.slice(prefix.length), options, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode!, response.headers))
    )
    incoming.pipe(forwarded).on('error', () => outgoing.destroy())
  })
  const [port] = await freePorts(1)
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return { url: `http://127.0.0.1:${port}${prefix}`, close: () => server.close().closeAllConnections() }
}
