import { addressText, asError } from '@gregor/base'
import type { LogLimiter } from '@gregor/kafka-api'
import { clientPortsOf } from '../../config/http-config.ts'
import type { NodeConfig } from '../../config/node-config.ts'
import { listenProblem } from '../../node/listen-problem.ts'
import type { AdminHttp } from './admin-http.ts'

/**
 * Opens the configured HTTP ports. The default admin port may be in use, for example by another cluster on this host.
 * In that case, the broker starts without an admin port. Returns the admin port that it has opened.
 */
export async function startAdmin(
  server: AdminHttp,
  { admin, values }: Pick<NodeConfig, 'admin' | 'values'>,
  log: LogLimiter
): Promise<number | undefined> {
  const host = values['admin.listener']
  const problemOf = (port: number, cause: unknown): string =>
    `the admin server cannot listen on ${addressText({ host, port })}: ${listenProblem(asError(cause))}`
  let opened: number | undefined
  if (admin !== undefined) {
    opened = await server.listen(admin).catch((cause: unknown) => {
      const problem = problemOf(admin.port, cause)
      if (admin.asked)
        throw new Error(
          `${problem}; choose another address with admin.listener and admin.port (-1 disables the admin server)`,
          { cause }
        )
      log.warn('no admin server', {}, `${problem}. Metrics are not available: set admin.port to a free port`)
      return undefined
    })
  }
  for (const [port, key] of clientPortsOf(values)) {
    if (port === admin?.port) continue
    await server.listen({ host, port }).catch((cause: unknown) => {
      throw new Error(`${problemOf(port, cause)}; choose another port with ${key}`, { cause })
    })
  }
  return opened
}
