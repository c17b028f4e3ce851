import { asError, onAbort, Semaphore, within } from '@gregor/base'
import { HttpError, type HttpRequest, type Part } from '@gregor/http'
import { startChild } from '@gregor/jobs'
import { maskText } from '../config/index.ts'
import { entryFile } from '../io/entry-files.ts'
import type { Problem } from '../kit/index.ts'
import type { ValidationCall } from '../runtime/calls.ts'
import { childSettings } from './child-settings.ts'
import type { ResolvedConfig } from './resolve-secrets.ts'

const PROCESSES_MAX = 4
const MEMORY_BYTES = 512 * 1024 ** 2
/** The child process has its own, shorter timeout for the external system. This timeout applies if the child hangs. */
const TIMEOUT_MS = 25_000

const processes: Part<Semaphore> = { open: () => new Semaphore(PROCESSES_MAX) }

interface Results {
  readonly validate: Problem[]
  readonly cleanUp: string
}

/** Connects to the external system from a new process, because a broker never loads a driver. */
export function callChild<Method extends keyof Results>(
  request: HttpRequest,
  method: Method,
  resolved: ResolvedConfig
): Promise<Results[Method]> {
  const { node, signal } = request
  return node.part(processes).run(async () => {
    const call: ValidationCall = { name: resolved.config['name']!, ...(await childSettings(request, resolved)) }
    signal.throwIfAborted()
    const entry = entryFile('validation-process')
    const child = startChild({ entry, caller: undefined, clientId: 'connect', handlers: {}, memoryBytes: MEMORY_BYTES })
    const forget = onAbort(signal, () => void child.kill())
    try {
      const result = await within(node.scheduler, TIMEOUT_MS, child.call(method, call))
      if (result === undefined) throw new Error(`It did not finish within ${TIMEOUT_MS / 1000} s. Try again.`)
      return result as Results[Method]
    } catch (error) {
      const what =
        method === 'validate'
          ? 'The validation failed.'
          : 'The cleanup failed, so the connector was stopped but not deleted.'
      throw new HttpError(500, `${what} ${maskText(asError(error).message, resolved.secrets)}`)
    } finally {
      forget()
      await child.kill()
    }
  })
}
