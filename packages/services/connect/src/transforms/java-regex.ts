import { compileRegex, LruMap } from '@gregor/base'

type Regex = Exclude<ReturnType<typeof compileRegex>, string>

const CACHED_TOPICS_MAX = 10_000
/** Java reads a `[` or `&&` inside a character class as a set operation, and RE2 reads them as plain characters. */
const SET_OPERATION = /\[\^?\]?[^\]]*?(?:\[|&&)/

/** Compiles the part of Java's syntax that RE2 shares. Returns an error message for anything else. */
export function javaRegex(pattern: string): Regex | string {
  const hasSetOperation = SET_OPERATION.test(pattern.replaceAll(/\\Q.*?(?:\\E|$)|\\./gs, '_'))
  const regex = hasSetOperation ? 'it has a nested character class' : compileRegex(pattern)
  if (typeof regex !== 'string') return regex
  return `Cannot use this regular expression: ${regex}. Lookahead, lookbehind, backreferences and possessive quantifiers are not supported.`
}

/** Splits Java's replacement syntax into literal texts and group numbers. Returns an error message if it is invalid. */
export function parseReplacement(regex: Regex, replacement: string): (string | number)[] | string {
  const parts: (string | number)[] = []
  for (const [text, escaped, name, digits] of replacement.matchAll(/\\(.)|\$\{(\w+)\}|\$(\d+)|./gs)) {
    if (text === '$' || text === '\\') return `The replacement has a stray ${text}. Refer to a group as $1 or \${name}.`
    if (name === undefined && digits === undefined) {
      parts.push(escaped ?? text)
      continue
    }
    // Java takes as many digits as still form the number of a group.
    let length = digits?.length ?? 0
    while (length > 1 && Number(digits!.slice(0, length)) > regex.groupCount()) length--
    const group: unknown = name === undefined ? Number(digits!.slice(0, length)) : regex.namedGroups()[name]
    if (typeof group !== 'number' || group > regex.groupCount())
      return `The replacement refers to ${text}, but the regular expression has no such group.`
    parts.push(group, digits?.slice(length) ?? '')
  }
  return parts
}

export function perTopic<Result extends string | boolean>(
  compute: (topic: string) => Result
): (topic: string) => Result {
  const cache = new LruMap<Result>(CACHED_TOPICS_MAX)
  return (topic) => {
    let result = cache.get(topic)
    if (result === undefined) cache.set(topic, (result = compute(topic)))
    return result
  }
}

/** Returns the result of a compilation that the config check has already accepted. */
export function checked<Result extends object>(result: Result | string): Result {
  if (typeof result === 'string') throw new Error(result)
  return result
}
