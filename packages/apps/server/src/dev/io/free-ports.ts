import { createServer } from 'node:net'
import { whereToListen } from '@gregor/base'

/** Resolves with the error code (EADDRINUSE, EACCES …) of an attempt to listen there, or undefined. */
export function portProblem(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const probe = createServer()
    probe.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    probe.listen(whereToListen({ host, port }), () => probe.close(() => resolve(undefined)))
  })
}
