import { type BrokerRequest, HttpError, type HttpRequest } from '@gregor/http'

/** Calls another route of this broker on behalf of the caller, and rethrows its error response. */
export async function askHere<Body>(
  { node, caller }: Pick<HttpRequest, 'node' | 'caller'>,
  question: BrokerRequest
): Promise<Body> {
  const { status, body } = await caller.askBroker(node.nodeId, question)
  const response: unknown = JSON.parse(body.toString())
  if (status === 200) return response as Body
  const { error_code: code, message } = response as { readonly error_code: number; readonly message: string }
  throw new HttpError(status, message, { code })
}
