import { computed, signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { api, asApiError, type ApiError } from '../io/api.ts'
import { after, now, nowMs } from '../io/clock.ts'
import { isConnected } from '../io/connection.ts'
import { poll, type Poll } from '../io/poll.ts'
import { Button } from './button.tsx'
import { Empty } from './page.tsx'
import { Sentence } from './text.tsx'
import { Ago } from './time.tsx'

interface Reading<Body> {
  /** The latest response. It is kept if a later request fails. */
  readonly data?: Body
  readonly error?: ApiError
  readonly readAtMs?: number
}

export interface Resource<Body> extends Reading<Body> {
  readonly isStale: boolean
  readonly reload: () => void
}

interface ResourceOptions {
  /** The polling interval. If it is 0, the resource is read once at the start and again after each change. */
  readonly everyMs?: number
  /** If set, the request is a POST. Used for previews. */
  readonly body?: unknown
}

/** The displayed data is marked as stale if a response is overdue by more than this time. */
const GRACE_MS = 7000

/**
 * Data from components that were just unmounted. When the user switches tabs, the new tab reuses this data so that the
 * heading does not flicker.
 */
const handedOver = new Map<string | undefined, Reading<unknown>>()

function handOver(path: string, reading: Reading<unknown>): void {
  handedOver.set(path, reading)
  queueMicrotask(() => handedOver.delete(path))
}

/** Fetches and polls an API path. Does nothing if `path` is undefined. */
export function useResource<Body>(path: string | undefined, options: ResourceOptions = {}): Resource<Body> {
  const { everyMs = 3000, body } = options
  const reading = useMemo(() => signal((handedOver.get(path) ?? {}) as Reading<Body>), [path, JSON.stringify(body)])
  const isLate = useMemo(
    () => computed(() => everyMs > 0 && now.value > (reading.value.readAtMs ?? Infinity) + everyMs + GRACE_MS),
    [reading, everyMs]
  )
  const polling = useRef<Poll | undefined>(undefined)
  useLayoutEffect(() => {
    if (path === undefined) return undefined
    polling.current = poll(async (abort) => {
      try {
        const data = await (body === undefined ? api.get<Body>(path, abort) : api.ask<Body>(path, body, abort))
        reading.value = { data, readAtMs: nowMs() }
        return true
      } catch (thrown) {
        if ((abort.reason as Error | undefined)?.name === 'AbortError') return false
        const error = asApiError(thrown)
        // Remove the data from the page if it has been deleted or if the user has lost access to it.
        reading.value = isFinal(error) ? { error } : { ...reading.peek(), error }
        return false
      }
    }, everyMs)
    const { stop } = polling.current
    return () => {
      stop()
      if (everyMs > 0 && body === undefined) handOver(path, reading.peek())
    }
  }, [reading, everyMs])
  return {
    ...reading.value,
    isStale: reading.value.error !== undefined || !isConnected.value || isLate.value,
    reload: () => polling.current?.again()
  }
}

const isFinal = ({ status }: ApiError): boolean => status === 403 || status === 404

interface LoadedProps<Body> {
  readonly resource: Resource<Body>
  readonly children: (data: Body) => ComponentChildren
}

/** Shows the data, a loading state or an error. Stale data is greyed out and labelled with its age. */
export function Loaded<Body>({ resource, children }: LoadedProps<Body>) {
  const { data, error, isStale, readAtMs = 0, reload } = resource
  if (data === undefined) return error === undefined ? <Loading /> : <Failure error={error} retry={reload} />
  return (
    <div class={isStale ? 'stack stale' : 'stack'}>
      {isStale && (
        <p class="stale-note">
          Out of date: last updated <Ago ms={readAtMs} />. {error && <Sentence value={error.message} />}
        </p>
      )}
      {children(data)}
    </div>
  )
}

export function Loading() {
  return (
    <p class="loading" aria-busy="true">
      Loading…
    </p>
  )
}

const failureTitles: Readonly<Record<number, string>> = { 403: 'Permission denied', 404: 'Not found' }

function Failure({ error, retry }: { readonly error: ApiError; readonly retry: () => void }) {
  return (
    <Empty title={failureTitles[error.status] ?? 'The data could not be loaded'}>
      <p role="alert">
        <Sentence value={error.message} />
      </p>
      {!isFinal(error) && <Button onClick={retry}>Try again</Button>}
    </Empty>
  )
}

const DEBOUNCE_MS = 250

/** Debounces `value`, for requests that are sent while the user types. */
export function useSettled<Value>(value: Value): Value {
  const [settled, setSettled] = useState(value)
  useEffect(() => after(DEBOUNCE_MS, () => setSettled(value)), [value])
  return settled
}
