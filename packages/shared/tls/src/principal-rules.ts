import { asError } from '@gregor/base'
import { RE2JS } from 're2js'
import { translateJavaPattern } from './java-pattern.ts'

/** Maps a certificate subject to a principal name. Returns undefined if no rule matches. */
export type NameMapping = (subject: string) => string | undefined

/** Matches `RULE:pattern/replacement/[L|U]` up to a comma or the end. `\/` is a slash. Kafka ignores empty rules. */
const ruleText = /\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))?\s*(?:,|$)/y

/** The characters that Java treats as line terminators. */
const lineBreak = /[\n\r\u0085\u2028\u2029]/

/**
 * Compiles `ssl.principal.mapping.rules` (KIP-371). The mapping uses the first rule that matches the whole subject. If
 * a rule might produce a different principal in Gregor than in Kafka, this function throws an Error that identifies the
 * rule.
 */
export function compileMappingRules(text: string): NameMapping {
  const rules: NameMapping[] = []
  for (let at = 0; at < text.length; at = ruleText.lastIndex) {
    ruleText.lastIndex = at
    const found = ruleText.exec(text)
    if (found === null) {
      throw new Error(
        `"${text.slice(at).trim()}" is not a valid rule: use DEFAULT, or RULE:pattern/replacement/ optionally followed by L or U`
      )
    }
    const [, isDefault, pattern, replacement = '', letters] = found
    if (isDefault !== undefined) rules.push(wholeName)
    else if (pattern !== undefined) rules.push(compileRule({ pattern, replacement, letters }))
  }
  return (subject) => {
    for (const rule of rules) {
      // RE2 and Java treat line breaks differently in `.` and `$`, so Gregor and Kafka might pick different rules.
      if (rule !== wholeName && lineBreak.test(subject)) return undefined
      const name = rule(subject)
      if (name !== undefined) return name
    }
    return undefined
  }
}

const wholeName: NameMapping = (subject) => subject

function compileRule(rule: {
  readonly pattern: string
  readonly replacement: string
  readonly letters: string | undefined
}): NameMapping {
  const { pattern, replacement, letters } = rule
  const compiled = compilePattern(pattern)
  const parts = parseReplacement(replacement, compiled)
  return (subject) => {
    if (!compiled.regex.matches(subject)) return undefined
    const name = replaceAll(subject, compiled.regex, parts)
    if (letters === 'L') return name.toLowerCase()
    return letters === 'U' ? name.toUpperCase() : name
  }
}

interface CompiledPattern {
  readonly pattern: string
  readonly regex: RE2JS
  readonly groupNumbers: ReadonlyMap<string, number>
}

function compilePattern(pattern: string): CompiledPattern {
  try {
    const { source, groupNumbers } = translateJavaPattern(pattern)
    return { pattern, regex: RE2JS.compile(source), groupNumbers }
  } catch (cause) {
    throw new Error(`the pattern ${pattern} cannot be used: ${asError(cause).message}`, { cause })
  }
}

/** Literal text, or the number of a group. */
type ReplacementPart = string | number

/**
 * Parses the replacement syntax of Java's Matcher.replaceAll: `$1`, `${name}` and backslash escapes. It is an error to
 * refer to a group that does not exist. If a rule did that in Kafka, the broker would either reject all clients or give
 * them all the same name.
 */
function parseReplacement(replacement: string, { pattern, regex, groupNumbers }: CompiledPattern): ReplacementPart[] {
  const groupCount = regex.groupCount()
  const tokens = replacement.matchAll(/\\(.)|\$(\d+)|\$\{(\w+)\}|./gsu)
  return [...tokens].flatMap(([token, escaped, digits, name]): ReplacementPart[] => {
    if (token === '$') throw new Error(`in the replacement ${replacement}, $ must be followed by a number or by {name}`)
    if (digits === undefined && name === undefined) return [escaped ?? token]
    // Consume digits as long as they name an existing group. With one group, $10 means group 1 followed by a zero.
    let length = digits?.length ?? 0
    while (length > 1 && Number(digits!.slice(0, length)) > groupCount) length--
    const group = digits === undefined ? groupNumbers.get(name!) : Number(digits.slice(0, length))
    if (group === undefined || group > groupCount)
      throw new Error(`the pattern ${pattern} has no group ${name ?? group}`)
    return [group, digits?.slice(length) ?? '']
  })
}

/** As in Kafka, every match is replaced, including a partial first match and an empty match at the end. */
function replaceAll(subject: string, regex: RE2JS, parts: readonly ReplacementPart[]): string {
  const matcher = regex.matcher(subject)
  let result = ''
  let end = 0
  while (matcher.find()) {
    result += subject.slice(end, matcher.start())
    for (const part of parts) result += typeof part === 'string' ? part : (matcher.group(part) ?? '')
    end = matcher.end()
  }
  return result + subject.slice(end)
}
