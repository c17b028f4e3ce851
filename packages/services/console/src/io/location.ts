import { computed, signal } from '@preact/signals'
import { withQuery, type Query } from '../app/paths.ts'

const hash = signal(location.hash)
addEventListener('hashchange', () => (hash.value = location.hash))

/** What stands between `#` and `?`, still escaped. */
export const currentPath = computed(() => hash.value.slice(1).split('?')[0] || '/')

/** What stands after the `?`: `query.value.get('search')`. */
export const query = computed(() => new URLSearchParams(/\?.*/.exec(hash.value)?.[0]))

/** Goes to an address like `#/topics`. With `replace`, Back skips the present one. */
export function navigate(address: string, { replace = false } = {}): void {
  if (replace) location.replace(address)
  else location.assign(address)
  hash.value = location.hash
}

/** Changes some values in the address, so that a view can be sent to a colleague. Undefined removes one. */
export function setQuery(changes: Query, { replace = true } = {}): void {
  navigate(withQuery(`#${currentPath.peek()}`, { ...Object.fromEntries(query.peek()), ...changes }), { replace })
}
