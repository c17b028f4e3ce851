import { type AddressInfo, createServer } from 'node:net'

export interface ReservedPort {
  readonly port: number
  /** Releases the port. The caller must listen on it immediately. */
  release(): void
}

export async function reservePort(host: string): Promise<ReservedPort> {
  const server = createServer()
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen({ host, port: 0 }, resolve)
  })
  server.unref()
  return { port: (server.address() as AddressInfo).port, release: () => void server.close() }
}
