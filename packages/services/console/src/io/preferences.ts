import { signal, type Signal } from '@preact/signals'

type StorageArea = 'localStorage' | 'sessionStorage'

const preferences = new Map<string, Signal<string>>()

/**
 * A preference stored in the browser. Calls with the same name return the same signal. With `sessionStorage`, it belongs
 * to the tab and ends with it.
 */
export function preference<Value extends string>(
  name: string,
  initial: NoInfer<Value>,
  area: StorageArea = 'localStorage'
): Signal<Value> {
  const key = `gregor.${name}`
  let choice = preferences.get(key)
  if (choice === undefined) {
    choice = signal(withStorage(area, (storage) => storage.getItem(key)) ?? initial)
    choice.subscribe((value) =>
      withStorage(area, (storage) => (value === initial ? storage.removeItem(key) : storage.setItem(key, value)))
    )
    preferences.set(key, choice)
  }
  return choice as Signal<Value>
}

/** Browser storage may be blocked or full. In that case, preferences last only until the page is closed. */
function withStorage<T>(area: StorageArea, use: (storage: Storage) => T): T | undefined {
  try {
    return use(window[area])
  } catch {
    return undefined
  }
}

export const theme = preference<'system' | 'light' | 'dark'>('theme', 'system')
export const timeZone = preference<'local' | 'utc'>('time-zone', 'local')
export const letterKeys = preference<'on' | 'off'>('letter-keys', 'on')
