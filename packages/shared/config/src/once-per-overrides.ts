const KNOWN_MAX = 1000

/**
 * Memoizes `resolve` for each distinct set of overrides. If thousands of topics have the same overrides, `resolve` is
 * called only once.
 */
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
