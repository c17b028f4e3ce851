import { createServer } from 'node:net'
import { whereToListen } from '@gregor/base'

/** Tries to listen on the port. Resolves with the error code, such as EADDRINUSE, or undefined on success. */
export function portProblem(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const probe = createServer()
    probe.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    probe.listen(whereToListen({ host, port }), () => probe.close(() => resolve(undefined)))
  })
}
