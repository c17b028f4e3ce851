import { connect } from 'node:net'
import type { Logger } from '@gregor/base'
import type { Endpoint } from '@gregor/metadata'
import { endpointText } from '../../node/listen-problem.ts'

/** This roughly matches the default connection timeout of Kafka clients. */
const CONNECT_MS = 5_000

/**
 * Warns about advertised listeners that this broker cannot reach. This is not an error, because an address may be
 * reachable only from other hosts. For example, a load balancer may not route traffic back to the host that sent it.
 */
export async function warnOfUnreachable(endpoints: readonly Endpoint[], logger: Logger): Promise<void> {
  await Promise.all(
    endpoints.map(async (endpoint) => {
      const why = await connectFailure(endpoint)
      if (why === undefined) return
      logger.warn(
        { listener: endpoint.name, host: endpoint.host, port: endpoint.port },
        `clients are directed to connect to ${endpointText(endpoint)}, but this broker cannot reach that address itself (${why}). Correct advertised.listeners, unless the address works only from other hosts`
      )
    })
  )
}

function connectFailure({ host, port }: Endpoint): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port })
    const done = (why?: string): void => {
      socket.destroy()
      resolve(why)
    }
    socket.setTimeout(CONNECT_MS, () => done(`no response within ${CONNECT_MS / 1000} s`))
    socket.once('connect', () => done())
    socket.once('error', (error: NodeJS.ErrnoException) => done(error.code ?? error.message))
  })
}
