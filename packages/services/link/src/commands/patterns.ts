import { type LinkProblem, topicNameProblem } from '@gregor/metadata'
import { nameMatcher } from '../state/select-topics.ts'
import { someOf } from '../state/task.ts'
import { problem, problemOf, RefusedError } from './context.ts'

/** What a pattern selects. A mistake in an exclusion copies more than was meant, so exclusions are held to more. */
export type PatternKind = 'topic' | 'exclusion' | 'group'

const regexSyntax = /\.\*(?!\*)|[|^$()[\]{}\\+?]/
const ALTERNATIVES_MAX = 50

/**
 * Translates a regular expression into patterns that match about the same names. The expression itself is never run,
 * because it could take exponential time.
 */
export function fromRegex(regex: string): string[] {
  const pending = [regex.replaceAll(/(?:\[[^\]]*\]|\\[dwsDWS])(?:[*+?]|\{[^}]*\}?)?|(?<!\\)\.[*+]/g, '*')]
  const flat: string[] = []
  while (pending.length > 0 && flat.length + pending.length <= ALTERNATIVES_MAX) {
    const text = pending.shift()!
    const group = /\((?:\?:)?([^()]*)\)(\??)/.exec(text)
    if (group === null) flat.push(...text.split('|'))
    else {
      const [before, after] = [text.slice(0, group.index), text.slice(group.index + group[0].length)]
      pending.push(...[...group[1]!.split('|'), ...(group[2] ? [''] : [])].map((choice) => before + choice + after))
    }
  }
  const patterns = flat.map((text) =>
    text
      .replaceAll(/[\\^$]/g, '')
      .replaceAll(/[*+?]+/g, '*')
      .replaceAll('.*', '.**')
  )
  return [...new Set(patterns)].filter((pattern) => pattern !== '')
}

/** Tells how to write a pattern that was meant as a regular expression. Empty for any other pattern. */
function spellingOf(pattern: string): string {
  if (!regexSyntax.test(pattern)) return ''
  const meant = fromRegex(pattern)
  // A negated or nested construct has no translation.
  const isClose = meant.length > 0 && !/\(\?[^:]|\[\^/.test(pattern)
  const advice = isClose ? ` Instead of '${pattern}', write '${meant.join(',')}'.` : ''
  const literal = /^[\w.*-]+$/.test(pattern) ? ` To require the dot, write '${pattern.replaceAll('.*', '.**')}'.` : ''
  return `A pattern is not a regular expression: * matches any text, and a dot matches only a dot.${advice}${literal}`
}

/** In a regular expression, a dot also matches the other separators. */
const withDots = (text: string): string => text.replaceAll(/[-_]/g, '.')

/**
 * Refuses a pattern that was evidently meant as a regular expression, as MirrorMaker takes them. Returns a warning for
 * each one that may have been.
 */
export function checkPatterns(kind: PatternKind, patterns: readonly string[], names: readonly string[]): LinkProblem[] {
  return patterns.flatMap((pattern) => {
    if (!regexSyntax.test(pattern)) return []
    const matches = nameMatcher([pattern])
    const meant = nameMatcher(fromRegex(pattern).map(withDots))
    const missed = names.filter((name) => !matches(name) && meant(withDots(name)))
    const isUseless = !names.some(matches)
    const what = missed.length > 0 ? `does not match ${someOf(missed)}` : `matches no ${nouns[kind]}`
    const message = `"${pattern}" looks like a regular expression, but as a pattern it ${what}`
    const found = problem('pattern-is-regex', message, spellingOf(pattern))
    // Names that appear later must not slip through either. A dot and a star inside a name may be meant as they are.
    const isWrong =
      kind === 'exclusion'
        ? isUseless || missed.length > 0
        : isUseless && (missed.length > 0 || regexSyntax.test(pattern.replaceAll(/(?<=\w)\.\*/g, '')))
    if (isWrong) throw new RefusedError('invalid', found)
    return missed.length > 0 ? [found] : []
  })
}

const nouns = { topic: 'topic', exclusion: 'topic', group: 'group' } as const

export const unmatchedAmong = (patterns: readonly string[], names: readonly string[]): string[] =>
  patterns.filter((pattern) => !names.some(nameMatcher([pattern])))

/** Like `checkPatterns`, and also warns about the patterns that match nothing at the source. */
export function patternWarnings(kind: PatternKind, patterns: readonly string[], names: readonly string[]) {
  const warnings = checkPatterns(kind, patterns, names)
  const unmatched = unmatchedAmong(patterns, names)
  const noun = nouns[kind]
  const effect = kind === 'exclusion' ? 'left out' : 'copied'
  const nextStep = `Check that the pattern is correct and that the link's user is allowed to describe the ${noun}s. Matching ${noun}s that are created later will be ${effect}. ${unmatched.map(spellingOf).find(Boolean) ?? ''}`
  const message = `no ${noun} at the source matches these ${kind === 'exclusion' ? 'exclusions' : 'patterns'}`
  return [...warnings, ...problemOf(unmatched, `no-matching-${noun}`, message, nextStep.trim())]
}

/** Refuses patterns that no topic name can match. */
export function requireTopicPatterns(patterns: readonly string[]): void {
  const wrong = patterns.find((pattern) => topicNameProblem(pattern.replaceAll('*', 'x')) !== undefined)
  if (wrong === undefined) return
  const nextStep = spellingOf(wrong) || 'Use a topic name, in which * matches any text.'
  throw new RefusedError('invalid', problem('invalid-settings', `"${wrong}" cannot match a topic`, nextStep))
}
