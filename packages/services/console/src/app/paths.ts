/** Query parameters. Undefined values are omitted. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>

/** A template tag that escapes names: path`topics/${topic}` for the API, path`#/topics/${topic}` for a link. */
export function path(texts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  // A lone surrogate would make `encodeURIComponent` throw.
  return String.raw(texts, ...names.map((name) => encodeURIComponent(String(name).replaceAll(/\p{Cs}/gu, '\uFFFD'))))
}

export function withQuery(address: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]))
  return pairs.length === 0 ? address : `${address}?${new URLSearchParams(pairs).toString()}`
}

/** Returns the value of each `:name` in `pattern`, or undefined if the path does not match. */
export function matchPath(pattern: string, actual: string): Record<string, string> | undefined {
  const wanted = pattern.split('/')
  const parts = actual.split('/')
  if (wanted.length !== parts.length) return undefined
  const params: Record<string, string> = {}
  for (const [index, part] of parts.entries()) {
    const name = wanted[index] ?? ''
    if (name.startsWith(':')) params[name.slice(1)] = decoded(part)
    else if (name !== part) return undefined
  }
  return params
}

/** A user may type a name with an unescaped `%` into the address bar. */
function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}
