import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'

const servers: Server[] = []

export async function listen(server: Server): Promise<number> {
  servers.push(server.listen(0, '127.0.0.1'))
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

/** `respond` returns a status and a body, or undefined to drop the connection. */
export async function startReceiver(
  respond: (body: string, headers: IncomingHttpHeaders) => [number, string?] | undefined
): Promise<string> {
  const server = createServer((request, response) => {
    buffer(request).then(
      (body) => {
        const [status, text] = respond(body.toString(), request.headers) ?? []
        if (status === undefined) request.socket.destroy()
        else response.writeHead(status).end(text)
      },
      () => {}
    )
  })
  return `http://127.0.0.1:${await listen(server)}/hook`
}

export function closeReceivers(): void {
  for (const server of servers) server.close().closeAllConnections()
}
