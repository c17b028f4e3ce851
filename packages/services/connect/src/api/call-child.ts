import { asError, entryFile } from '@gregor/base'
import { HttpError, type HttpNode, type HttpRequest, type Part } from '@gregor/http'
import { ChildError, ChildPool } from '@gregor/runtime/children'
import { maskText } from '../config/index.ts'
import type { Details, Problem } from '../kit/index.ts'
import type { ValidationCall } from '../runtime/calls.ts'
import type { MeasureCall } from '../runtime/validation.ts'
import { childSettings } from './child-settings.ts'
import type { ResolvedConfig } from './resolve-secrets.ts'

const poolOf = (processesMax: number): Part<ChildPool> => ({
  open: ({ scheduler }) =>
    new ChildPool(scheduler, {
      entry: entryFile(import.meta.url, '../io/validation-process'),
      memoryBytes: 512 * 1024 ** 2,
      processesMax,
      waitMs: Infinity,
      // The process has its own, shorter timeout for the external system. This one applies if the process hangs.
      timeoutMs: 25_000
    }),
  close: (pool) => pool.close()
})

const processes = poolOf(4)
/** Measurements have their own processes, so that unreachable databases do not delay requests. */
const probes = poolOf(2)

interface Results {
  readonly validate: Problem[]
  readonly cleanUp: string
}

/** Connects to the external system from a new process, because a broker never loads a driver. */
export async function callChild<Method extends keyof Results>(
  request: HttpRequest,
  method: Method,
  resolved: ResolvedConfig,
  previous?: ResolvedConfig['config']
): Promise<Results[Method]> {
  const { node, signal } = request
  const call: ValidationCall = { name: resolved.config['name']!, previous, ...(await childSettings(request, resolved)) }
  const pool = node.part(processes)
  try {
    return (await pool.run({ signal }, (child) => child.call(method, call))) as Results[Method]
  } catch (error) {
    const what =
      method === 'validate'
        ? 'The validation failed.'
        : 'The cleanup failed, so the connector was stopped but not deleted.'
    const advice = error instanceof ChildError && error.reason === 'time' ? ' Try again.' : ''
    throw new HttpError(500, `${what} ${maskText(asError(error).message, resolved.secrets)}${advice}`)
  }
}

export const measureInChild = (node: HttpNode, call: MeasureCall, signal: AbortSignal): Promise<Details> =>
  node.part(probes).run({ signal }, (child) => child.call('measure', call) as Promise<Details>)
