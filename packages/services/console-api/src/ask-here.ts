import { HttpError, type HttpRequest } from '@gregor/http'

/** Calls another route of this broker on behalf of the caller, and rethrows its error response. */
export async function askHere<HttpResponse>(
  { node, caller }: Pick<HttpRequest, 'node' | 'caller'>,
  url: string
): Promise<HttpResponse> {
  const { status, body } = await caller.askBroker(node.nodeId, { method: 'GET', url })
  const response: unknown = JSON.parse(body.toString())
  if (status !== 200) throw new HttpError(status, (response as { readonly message: string }).message)
  return response as HttpResponse
}
