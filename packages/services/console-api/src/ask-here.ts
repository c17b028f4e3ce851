import { HttpError, type HttpRequest } from '@gregor/http'

/** Reads another route of this broker in the name of the caller, and passes its refusal on. */
export async function askHere<HttpResponse>(
  { node, caller }: Pick<HttpRequest, 'node' | 'caller'>,
  url: string
): Promise<HttpResponse> {
  const { status, body } = await caller.askBroker(node.nodeId, { method: 'GET', url })
  const response: unknown = JSON.parse(body.toString())
  if (status !== 200) throw new HttpError(status, (response as { readonly message: string }).message)
  return response as HttpResponse
}
