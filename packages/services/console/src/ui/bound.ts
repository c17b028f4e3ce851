import type { Signal } from '@preact/signals'

/** Binds a field to a signal: `<TextField label="Name" {...bound(name)} />`. */
export function bound<Value>(signal: Signal<Value>): { value: Value; onChange: (value: Value) => void } {
  return { value: signal.value, onChange: (value) => (signal.value = value) }
}
