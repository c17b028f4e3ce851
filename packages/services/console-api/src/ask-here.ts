import { type BrokerRequest, HttpError, type HttpRequest } from '@gregor/http'

/** Calls another route on this broker on behalf of the caller. Throws if that route returns an error. */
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
