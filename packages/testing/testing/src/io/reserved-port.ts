import { type AddressInfo, createServer } from 'node:net'

/** A free port that is kept from other processes until it is used. */
export interface ReservedPort {
  readonly port: number
  /** Frees it for a listener that is opened at once. */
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
