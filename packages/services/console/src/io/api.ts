import { signal } from '@preact/signals'

/** A failed request. Status 0 means that there was no response. */
export class ApiError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

/** Counts the changes made from this tab. The displayed data is reloaded after each change. */
export const changes = signal(0)

/** The URL is relative, so that it works behind a proxy with any path prefix. */
export const apiUrl = (path: string): string => (path.startsWith('/') ? `..${path}` : `api/${path}`)

/** Returns the response, whatever its status is. Throws an ApiError if there is no response. */
function send(method: string, path: string, body?: unknown, abort?: AbortSignal): Promise<Response> {
  const isRead = method === 'GET'
  return fetch(apiUrl(path), {
    method,
    cache: 'no-store',
    signal: abort ?? null,
    headers: { 'X-Gregor-Console': '1', ...(!isRead && { 'Content-Type': 'application/json' }) },
    ...(!isRead && { body: JSON.stringify(body ?? {}) })
  }).catch(() => {
    const doubt = isRead ? '' : ' Check whether the change was made before you try again.'
    throw new ApiError(0, `The broker did not respond.${doubt}`)
  })
}

/** Returns the response with its body unread, so that it can be streamed. Throws an ApiError if the request fails. */
async function open(...request: Parameters<typeof send>): Promise<Response> {
  const response = await send(...request)
  if (response.ok) return response
  const { message } = (await response.json().catch(() => ({}))) as { message?: string }
  throw new ApiError(response.status, message ?? `The request failed with status ${response.status}.`)
}

async function call<Body>(...request: Parameters<typeof open>): Promise<Body> {
  const text = await (await open(...request)).text()
  return (text === '' ? undefined : JSON.parse(text)) as Body
}

const change =
  (method: string) =>
  <Body = void>(path: string, body?: unknown): Promise<Body> =>
    call<Body>(method, path, body).finally(() => changes.value++)

/** A path either starts with `/admin/v1/` or `/connect/`, or is relative to `/console/api/`. */
export const api = {
  send,
  open,
  get: <Body>(path: string, abort?: AbortSignal): Promise<Body> => call('GET', path, undefined, abort),
  /** A POST that changes nothing, such as a preview. */
  ask: <Body>(path: string, body: unknown, abort?: AbortSignal): Promise<Body> => call('POST', path, body, abort),
  post: change('POST'),
  put: change('PUT'),
  patch: change('PATCH'),
  delete: change('DELETE')
}

export function asApiError(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError(0, error instanceof Error ? error.message : String(error))
}
