import { once } from 'node:events'
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'

/** Returns true if it has handled the request itself. */
export type Intercept = (incoming: IncomingMessage, response: ServerResponse) => boolean | Promise<boolean>

/** Starts a proxy in front of a test's object store. */
export async function startStoreProxy(port: number, intercept: Intercept) {
  async function handle(incoming: IncomingMessage, response: ServerResponse) {
    if (await intercept(incoming, response)) return
    const { method, url, headers } = incoming
    const outgoing = request({ host: '127.0.0.1', port, method, path: url, headers })
    incoming
      .pipe(outgoing)
      .on('error', () => response.destroy())
      .on('response', (result) =>
        result.on('error', () => response.destroy()).pipe(response.writeHead(result.statusCode!, result.headers))
      )
    response.on('close', () => response.writableFinished || outgoing.destroy())
  }
  const server = createServer((incoming, response) => void handle(incoming, response)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections()
  }
}
