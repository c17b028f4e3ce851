import { jobsPath } from '@gregor/admin/jobs'
import { asError } from '@gregor/base'
import {
  HttpError,
  type HttpNode,
  type HttpRequest,
  type HttpResponse,
  json,
  type Part,
  Unavailable
} from '@gregor/http'
import type { Change } from './core/changes.ts'
import type { Runner } from './runner/runner.ts'
import { storeOf } from './store/job-store.ts'

/** Holds the node's runner once it has started. */
export const runnerSlot: Part<{ runner?: Runner }> = { open: () => ({}) }

function runnerOf(node: HttpNode): Runner {
  const { runner } = node.part(runnerSlot)
  if (runner === undefined) throw new Unavailable(`broker ${node.nodeId} has not started its job runner yet`)
  return runner
}

/** The calls that brokers make to each other. The calling broker has already checked its client's permissions. */
const calls = {
  commit: (node: HttpNode, change: Change) => storeOf(node).commit(change),
  settle: (node: HttpNode, { name }: { readonly name: string }) => runnerOf(node).settle(name),
  statuses: (node: HttpNode, { names }: { readonly names: readonly string[] }) => runnerOf(node).statuses(names)
}

type Calls = typeof calls

export async function servePeer({ node, param, json: body }: HttpRequest): Promise<HttpResponse> {
  try {
    return json({ result: await calls[param('call') as keyof Calls](node, (await body()) as never) })
  } catch (error) {
    throw error instanceof Unavailable ? new HttpError(503, error.message) : error
  }
}

/** Fails with `Unavailable` if the call should be repeated, possibly with another broker. */
export async function askPeer<Name extends keyof Calls>(
  node: HttpNode,
  { broker = -1, timeoutMs }: { readonly broker: number | undefined; readonly timeoutMs: number },
  call: Name,
  input: Parameters<Calls[Name]>[1]
): Promise<Awaited<ReturnType<Calls[Name]>>> {
  if (broker < 0) throw new Unavailable('its partition has no leader')
  const request = { method: 'POST', url: `${jobsPath}/peer/${call}`, body: JSON.stringify(input), timeoutMs } as const
  const { status, body } = await node.self
    .askBroker(broker, { ...request, headers: { 'content-type': 'application/json' } })
    .catch((error: unknown) => {
      throw new Unavailable(asError(error).message)
    })
  const { result, message } = JSON.parse(body.toString()) as { readonly result: never; readonly message: string }
  if (status === 200) return result
  throw status === 503 ? new Unavailable(message) : new HttpError(status, message)
}
