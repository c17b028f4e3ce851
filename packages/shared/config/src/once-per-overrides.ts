const KNOWN_MAX = 1000

/** Calls `resolve` only once for each distinct set of overrides, even if thousands of topics share that set. */
export function oncePerOverrides<Value extends object>(
  resolve: (overrides: ReadonlyMap<string, string>) => Value
): (overrides: ReadonlyMap<string, string>) => Value {
  const known = new Map<string, Value>()
  return (overrides) => {
    const text = JSON.stringify([...overrides])
    let value = known.get(text)
    if (value === undefined) {
      if (known.size >= KNOWN_MAX) known.clear()
      value = resolve(overrides)
      known.set(text, value)
    }
    return value
  }
}
