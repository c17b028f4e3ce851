import { compileRegex, entryOf, LruMap } from '@gregor/base'

type Regex = Exclude<ReturnType<typeof compileRegex>, string>

const CACHED_TOPICS_MAX = 10_000
const POSIX_CLASS = /^\\([pP])\{(Lower|Upper|ASCII|Alpha|Digit|Alnum|Punct|Graph|Print|Blank|Cntrl|XDigit|Space)\}$/
const TOKEN = /\\Q.*?(?:\\E|$)|\\[pP]\{\w+\}|\\.|\[\^?\]?|&&|./gs

/** Returns undefined for a `[` or `&&` inside a character class, which only Java reads as a set operation. */
function toRe2(pattern: string): string | undefined {
  let [result, isInClass] = ['', false]
  for (const [token] of pattern.matchAll(TOKEN)) {
    if (isInClass && (token === '&&' || token.startsWith('['))) return undefined
    if (token.startsWith('[') || token === ']') isInClass = token !== ']'
    const [, letter, name] = POSIX_CLASS.exec(token) ?? []
    const posix = name && `[:${letter === 'P' ? '^' : ''}${name.toLowerCase()}:]`
    result += posix === undefined ? token : isInClass ? posix : `[${posix}]`
  }
  return result
}

/** Compiles the subset of Java's regex syntax that RE2 also supports. Returns an error message for anything else. */
export function javaRegex(pattern: string): Regex | string {
  const translated = toRe2(pattern)
  const regex = translated === undefined ? 'it has a nested character class' : compileRegex(translated)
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
    // Java uses the longest run of digits that is still a valid group number.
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
    return entryOf(cache, topic, () => compute(topic))
  }
}

/** Unwraps a compilation result. The config check has already verified that the compilation succeeds. */
export function checked<Result extends object>(result: Result | string): Result {
  if (typeof result === 'string') throw new Error(result)
  return result
}
