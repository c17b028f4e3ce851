import { RE2JS, RE2JSException } from 're2js'

/** Longer expressions are refused, because compilation takes time in proportion. */
const PATTERN_LENGTH_MAX = 1000
/** The sum of all numbers in braces: `(a{30}){30}` is compiled as 900 copies of `a`. */
const REPETITIONS_MAX = 200

export type Pattern = (text: string) => boolean

/**
 * Compiles an untrusted regular expression in the syntax of RE2, as in Kafka; it has to match the whole text. Matching takes
 * linear time for any expression. Returns a string when the expression is refused: the reason.
 */
export function compilePattern(pattern: string): Pattern | string {
  if (pattern.length > PATTERN_LENGTH_MAX) return `it has more than ${PATTERN_LENGTH_MAX} characters`
  if (repetitionsIn(pattern) > REPETITIONS_MAX) return `its repetition counts add up to more than ${REPETITIONS_MAX}`
  try {
    const compiled = RE2JS.compile(pattern)
    return (text) => compiled.matches(text)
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
