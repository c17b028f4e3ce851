import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import { type Resource, useResource, useSettled } from './resource.tsx'
import { Callout } from './status.tsx'
import { Sentence } from './text.tsx'

export interface Preview<Answer> extends Pick<Resource<Answer>, 'data' | 'error'> {
  readonly isAsked: boolean
  /** `data` is the answer to what the form says now. */
  readonly isCurrent: boolean
}

/** Asks while somebody types. The last answer stays until the next comes, so that the form does not jump. Without a body it asks nothing. */
export function usePreview<Answer>(path: string, body: object | undefined): Preview<Answer> {
  const typed = body && JSON.stringify(body)
  const settled = useSettled(typed)
  const resource = useResource<Answer>(settled && path, { everyMs: 0, body: settled && JSON.parse(settled) })
  const shown = useRef<Pick<Preview<Answer>, 'data' | 'error'>>({})
  if (body === undefined) shown.current = {}
  else if ((resource.data ?? resource.error) !== undefined) shown.current = resource
  const isCurrent = typed === settled && resource.data !== undefined && resource.error === undefined
  return { ...shown.current, isAsked: body !== undefined, isCurrent }
}

interface PreviewedProps<Answer> {
  readonly preview: Preview<Answer>
  /** What to say while nothing is asked. */
  readonly idle?: string
  readonly children: (data: Answer) => ComponentChildren
}

export function Previewed<Answer>({
  preview: { data, error, isAsked, isCurrent },
  idle,
  children
}: PreviewedProps<Answer>) {
  if (!isAsked) return idle === undefined ? null : <p class="muted">{idle}</p>
  if (error !== undefined)
    return (
      <Callout tone="bad">
        <Sentence value={error.message} />
      </Callout>
    )
  return (
    <div class={isCurrent ? 'stack' : 'stack stale'} aria-busy={!isCurrent}>
      {data === undefined ? <p>Checking…</p> : children(data)}
    </div>
  )
}
