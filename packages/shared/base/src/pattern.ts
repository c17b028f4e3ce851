import { RE2JS, RE2JSException } from 're2js'

/** Longer expressions are rejected, because compile time grows with length. */
const PATTERN_LENGTH_MAX = 1000
/**
 * The limit on the sum of all repetition counts. A limit is needed because a pattern such as `(a{30}){30}` compiles to
 * 900 copies of `a`.
 */
const REPETITIONS_MAX = 200

export type Pattern = (text: string) => boolean

/**
 * Compiles an untrusted regular expression in RE2 syntax, as in Kafka. The pattern must match the entire text. Matching
 * always takes linear time. If the expression is rejected, returns the reason as a string.
 */
export function compilePattern(pattern: string): Pattern | string {
  const compiled = compileRegex(pattern)
  return typeof compiled === 'string' ? compiled : (text) => compiled.matches(text)
}

/** Like `compilePattern`, for callers that need the groups of a match. */
export function compileRegex(pattern: string): RE2JS | string {
  if (pattern.length > PATTERN_LENGTH_MAX) return `it has more than ${PATTERN_LENGTH_MAX} characters`
  if (repetitionsIn(pattern) > REPETITIONS_MAX) return `its repetition counts add up to more than ${REPETITIONS_MAX}`
  try {
    return RE2JS.compile(pattern)
  } catch (error) {
    if (error instanceof RE2JSException) return error.message
    throw error
  }
}

function repetitionsIn(pattern: string): number {
  let sum = 0
  for (const [, least, most] of pattern.matchAll(/\{(\d+),?(\d*)\}/g)) sum += Number(least) + Number(most)
  return sum
}
