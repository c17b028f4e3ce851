import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import { type Resource, useResource, useSettled } from './resource.tsx'
import { Message } from './status.tsx'

export interface Preview<Body> extends Pick<Resource<Body>, 'data' | 'error'> {
  readonly isAsked: boolean
  /** True if `data` is the response for the form's current values. */
  readonly isCurrent: boolean
}

/**
 * Requests a preview as the user types. The previous response stays visible until the next one arrives, so that the
 * layout does not jump. Sends no request if `body` is undefined.
 */
export function usePreview<Body>(path: string, body: object | undefined): Preview<Body> {
  const typed = body && JSON.stringify(body)
  const settled = useSettled(typed)
  const resource = useResource<Body>(settled && path, { everyMs: 0, body: settled && JSON.parse(settled) })
  const shown = useRef<Pick<Preview<Body>, 'data' | 'error'>>({})
  if (body === undefined) shown.current = {}
  else if ((resource.data ?? resource.error) !== undefined) shown.current = resource
  const isCurrent = typed === settled && resource.data !== undefined && resource.error === undefined
  return { ...shown.current, isAsked: body !== undefined, isCurrent }
}

interface PreviewedProps<Body> {
  readonly preview: Preview<Body>
  readonly idle?: string
  readonly children: (data: Body) => ComponentChildren
}

export function Previewed<Body>({ preview, idle, children }: PreviewedProps<Body>) {
  const { data, error, isAsked, isCurrent } = preview
  if (!isAsked) return idle === undefined ? null : <p class="muted">{idle}</p>
  if (error !== undefined) return <Message tone="bad" value={error.message} />
  return (
    <div class={isCurrent ? 'stack' : 'stack stale'} aria-busy={!isCurrent}>
      {data === undefined ? <p>Checking…</p> : children(data)}
    </div>
  )
}
