import { HttpError, type HttpRequest } from '@gregor/http'
import { brokerPrincipal } from '@gregor/metadata'

/** Whether another broker asks in its own name. That broker applies the ACLs of its client to the response. */
export const isFromBroker = ({ caller }: HttpRequest): boolean => caller.principal === brokerPrincipal

/**
 * Repeats a request on the one node that keeps the requested state. It asks in the broker's own name, because that node
 * may be a dedicated controller, which knows no super users. The caller's ACLs must be applied to the result.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type of the JSON response
export async function askKeeper<Body>({ node, url, signal }: HttpRequest, nodeId: number): Promise<Body> {
  const { status, body } = await node.self.askBroker(nodeId, { method: 'GET', url, signal })
  const parsed = JSON.parse(body.toString()) as Body & { readonly message?: string; readonly error?: string }
  if (status === 200) return parsed
  // 0.3.0 puts the text into `error`.
  throw new HttpError(status, parsed.message ?? parsed.error ?? `Node ${nodeId} responded with status ${status}.`)
}
