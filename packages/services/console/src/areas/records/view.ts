import type { ReadAs } from '@gregor/console-api/responses'
import { signal, type Signal } from '@preact/signals'
import { preference, query, setQuery, timeZone } from '../../ui/index.ts'

const defaults = {
  /** `newest`, `oldest`, `time`, `offset`, `key` or `live`. */
  from: 'newest',
  /** The time in milliseconds, the offset or the key. */
  at: '',
  partition: '',
  search: '',
  scope: 'all',
  /** The scan limit in MiB. */
  look: '256',
  show: '50',
  uncommitted: ''
}

/**
 * The page's settings. They are stored in the URL. The URL can also have the `range` of offsets that the page shows,
 * and on later pages the `whole` range with which the first page started.
 */
export type View = Readonly<typeof defaults>

export const currentView = (): View => ({ ...defaults, ...Object.fromEntries(query.value) })

/** Counts the calls of `changeView`, because the URL may stay the same. */
export const viewChanges = signal(0)

/** Also clears the range, so that a new one is computed. */
export function changeView(changes: Partial<View> = {}): void {
  const changed = Object.entries(changes).map(
    ([name, value]) => [name, value === defaults[name as keyof View] ? undefined : value] as const
  )
  setQuery({ ...Object.fromEntries(changed), range: undefined, whole: undefined })
  viewChanges.value++
}

export const needsPlace = ({ from }: View): boolean => ['time', 'offset', 'key'].includes(from)

/** The browser stores this choice per topic. */
export const readAs = (topic: string, side: 'key' | 'value'): Signal<ReadAs> =>
  preference<ReadAs>(`${side}-as.${topic}`, 'auto')

export const formatsOf = (topic: string) => ({
  keyAs: readAs(topic, 'key').value,
  valueAs: readAs(topic, 'value').value
})

export function questionOf(topic: string, view: View) {
  const { from, at } = view
  return {
    ...formatsOf(topic),
    ...(from === 'time' && { timeMs: at }),
    ...(from === 'offset' && { offset: at }),
    ...(from === 'key' && { key: at }),
    partition: view.partition || null,
    order: from === 'newest' || from === 'key' ? 'newest' : 'oldest',
    search: view.search || null,
    scope: view.scope,
    zone: timeZone.value === 'utc' ? 'UTC' : new Intl.DateTimeFormat().resolvedOptions().timeZone,
    uncommitted: view.uncommitted !== '',
    rowsMax: Number(view.show),
    bytesMax: Number(view.look) * 2 ** 20
  }
}

export type Question = ReturnType<typeof questionOf>
