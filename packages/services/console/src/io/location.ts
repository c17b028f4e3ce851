import { computed, signal } from '@preact/signals'
import { withQuery, type Query } from '../app/paths.ts'

const hash = signal(location.hash)
addEventListener('hashchange', () => (hash.value = location.hash))

/** The part of the URL between `#` and `?`, still escaped. */
export const currentPath = computed(() => hash.value.slice(1).split('?')[0] || '/')

/** The query parameters. Usage: `query.value.get('search')`. */
export const query = computed(() => new URLSearchParams(/\?.*/.exec(hash.value)?.[0]))

/** Navigates to an address such as `#/topics`. With `replace`, the Back button skips the current address. */
export function navigate(address: string, { replace = false } = {}): void {
  if (replace) location.replace(address)
  else location.assign(address)
  hash.value = location.hash
}

/** Updates the URL's query parameters, so that the view can be shared. An undefined value removes the parameter. */
export function setQuery(changes: Query, { replace = true } = {}): void {
  navigate(withQuery(`#${currentPath.peek()}`, { ...Object.fromEntries(query.peek()), ...changes }), { replace })
}
