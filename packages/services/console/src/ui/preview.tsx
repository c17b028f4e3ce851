import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import { type Resource, useResource, useSettled } from './resource.tsx'
import { Message } from './status.tsx'

export interface Preview<HttpResponse> extends Pick<Resource<HttpResponse>, 'data' | 'error'> {
  readonly isAsked: boolean
  /** True if `data` is the response for the form's current values. */
  readonly isCurrent: boolean
}

/**
 * Requests a preview as the user types. The previous response stays until the next one arrives, so that the layout does
 * not jump. Sends no request if `body` is undefined.
 */
export function usePreview<HttpResponse>(path: string, body: object | undefined): Preview<HttpResponse> {
  const typed = body && JSON.stringify(body)
  const settled = useSettled(typed)
  const resource = useResource<HttpResponse>(settled && path, { everyMs: 0, body: settled && JSON.parse(settled) })
  const shown = useRef<Pick<Preview<HttpResponse>, 'data' | 'error'>>({})
  if (body === undefined) shown.current = {}
  else if ((resource.data ?? resource.error) !== undefined) shown.current = resource
  const isCurrent = typed === settled && resource.data !== undefined && resource.error === undefined
  return { ...shown.current, isAsked: body !== undefined, isCurrent }
}

interface PreviewedProps<HttpResponse> {
  readonly preview: Preview<HttpResponse>
  readonly idle?: string
  readonly children: (data: HttpResponse) => ComponentChildren
}

export function Previewed<HttpResponse>({
  preview: { data, error, isAsked, isCurrent },
  idle,
  children
}: PreviewedProps<HttpResponse>) {
  if (!isAsked) return idle === undefined ? null : <p class="muted">{idle}</p>
  if (error !== undefined) return <Message tone="bad" value={error.message} />
  return (
    <div class={isCurrent ? 'stack' : 'stack stale'} aria-busy={!isCurrent}>
      {data === undefined ? <p>Checking…</p> : children(data)}
    </div>
  )
}
