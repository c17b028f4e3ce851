import { createContext, Script } from 'node:vm'
import { LruMap } from '@gregor/base'
import { RE2JS, RE2JSException } from 're2js'
import { excerpt } from '@gregor/data'
import { limitExceeded } from '../../refusal.ts'
import { nativePattern } from './classes.ts'
import { translate } from './translate.ts'

/** Returns whether the pattern matches any part of the text. */
export type Matcher = (text: string) => boolean

const BACKTRACKING_MS_MAX = 1000
/**
 * Once a match has timed out, matches on the rest of the batch use this shorter timeout, so that the whole task can
 * finish.
 */
const AFTER_TIMEOUT_MS_MAX = 100
/**
 * Only this many matches per task get their own timer, because a timer costs more than most matches do. Later matches
 * are limited only by the task's deadline.
 */
const TIMED_MATCHES_PER_TASK = 500
const ONE_PASS_LENGTH_MAX = 1000
const matchers = new LruMap<Matcher>(200)

/**
 * Returns undefined if the pattern is invalid. The pattern runs on RE2, in linear time, unless it has lookaround,
 * backreferences or a repetition count above 1,000. Such a pattern runs on JavaScript's engine with a time limit.
 */
export function matcherOf(pattern: string): Matcher | undefined {
  const known = matchers.get(pattern)
  if (known !== undefined) return known
  const native = expressionOf(pattern)
  if (native === undefined) return undefined
  const matcher = (native.unicode ? linearMatcher(native.source) : undefined) ?? timedMatcher(native, pattern)
  matchers.set(pattern, matcher)
  return matcher
}

export const isPattern = (text: string): boolean => (nativePattern(text, 'u') ?? expressionOf(text)) !== undefined

/** JSON Schema specifies ECMA-262, but Confluent's validator uses Java's engine, so real schemas use either syntax. */
function expressionOf(pattern: string): RegExp | undefined {
  try {
    return new RegExp(translate(pattern, nativePattern(pattern, 'u') === undefined ? 'java' : 'ecma'), 'u')
  } catch {
    // Without the Unicode flag, JavaScript accepts some patterns that Java rejects, such as `[[]` and `\y`.
    return nativePattern(pattern, '')
  }
}

function linearMatcher(source: string): Matcher | undefined {
  try {
    const body = source.replaceAll('\\u{', '\\x{').replaceAll(/\(\?<g\d+>/g, '(?:')
    // The outer group disables RE2's one-pass optimization, which copies a class such as `\p{L}` for each repetition.
    const compiled = RE2JS.compile(body.length > ONE_PASS_LENGTH_MAX ? `(${body})` : body)
    return (text) => compiled.test(text)
  } catch (error) {
    if (error instanceof RE2JSException) return undefined
    throw error
  }
}

const search = new Script('expression.test(text)')
let context: object | undefined
let task: { matches: number; hasTimedOut: boolean } | undefined

/** Runs the match in a script, because a script timeout is the only way to interrupt JavaScript's regex engine. */
function timedMatcher(expression: RegExp, pattern: string): Matcher {
  return (text) => {
    // A task is synchronous, so a microtask runs only after the task has ended.
    if (task === undefined) queueMicrotask(() => (task = undefined))
    task ??= { matches: 0, hasTimedOut: false }
    if (++task.matches > TIMED_MATCHES_PER_TASK && !task.hasTimedOut) return expression.test(text)
    const timeout = task.hasTimedOut ? AFTER_TIMEOUT_MS_MAX : BACKTRACKING_MS_MAX
    try {
      context = Object.assign(context ?? createContext(), { expression, text })
      return search.runInContext(context, { timeout }) as boolean
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      task.hasTimedOut = true
      return limitExceeded(
        `The pattern ${excerpt(pattern)} needs more than ${timeout / 1000} s for the text ${excerpt(text)}. ` +
          'Rewrite the pattern without lookaround, backreferences and repetition counts above 1000.'
      )
    }
  }
}
