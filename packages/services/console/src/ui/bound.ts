import type { Signal } from '@preact/signals'
import { query, setQuery } from '../io/location.ts'

/** Binds a field to a signal: `<TextField label="Name" {...bound(name)} />`. */
export function bound<Value>(signal: Signal<Value>): { value: Value; onChange: (value: Value) => void } {
  return { value: signal.value, onChange: (value) => (signal.value = value) }
}

/** Binds a text field to a query parameter of the URL. */
export const queryField = (name: string) => ({
  value: query.value.get(name) ?? '',
  onChange: (text: string): void => setQuery({ [name]: text || undefined })
})
