import type { QueryFailure } from '../response-lines.ts'
import { endOf, type Token, tokensOf } from './tokens.ts'

export interface Statement {
  /** The text without the semicolon, and without the comments before and after the statement. */
  readonly text: string
  /** The index of `text` in the script. */
  readonly start: number
  /** The first word in upper case, such as `SELECT`. */
  readonly verb: string
}

/** Splits a script at the semicolons outside quotes and comments. The last statement needs no semicolon. */
export function splitStatements(script: string): Statement[] {
  const groups: Token[][] = [[]]
  for (const token of significantTokens(script)) {
    if (token.text === ';') groups.push([])
    else groups.at(-1)!.push(token)
  }
  return groups
    .filter((tokens) => tokens.length > 0)
    .map((tokens) => {
      const [first, last] = [tokens[0]!, tokens.at(-1)!]
      const text = script.slice(first.start, endOf(last))
      return { text, start: first.start, verb: first.text.toUpperCase() }
    })
}

/** An unclosed comment is kept, so that it is reported as a syntax error instead of hiding the rest of the script. */
const significantTokens = (script: string): Token[] =>
  tokensOf(script).filter(({ kind, isOpen }) => kind !== 'comment' || isOpen)

/** Returns false if the script ends in the middle of a statement. */
export const isComplete = (script: string): boolean => (significantTokens(script).at(-1)?.text ?? ';') === ';'

/** Returns the script without comments and line breaks. Line breaks inside quotes are kept. */
export function onOneLine(script: string): string {
  return significantTokens(script)
    .map(({ text, start }, index, tokens) => {
      const before = tokens[index - 1]
      return before === undefined || endOf(before) === start ? text : ` ${text}`
    })
    .join('')
}

export const changesCluster = ({ verb }: Statement): boolean => ['CREATE', 'DROP', 'REPLAY', 'DISCARD'].includes(verb)

export const canBeFollowed = (statement: Statement): boolean =>
  !changesCluster(statement) && !['SHOW', 'DESCRIBE', 'DESC', 'EXPLAIN', 'VERIFY'].includes(statement.verb)

export interface ScriptPosition {
  /** The character offset in the script. */
  readonly index: number
  /** Starts at 1. */
  readonly line: number
  /** The text of the line, split at the position into `before` and `after`. */
  readonly before: string
  readonly after: string
}

/**
 * Finds the position of a failure in the script. If the failure has no position, returns the start of the statement.
 */
export function positionOf(
  script: string,
  statement: Statement,
  { line = 1, column = 1 }: QueryFailure
): ScriptPosition {
  const earlierLines = statement.text.split('\n').slice(0, line - 1)
  const lineStart = earlierLines.reduce((sum, text) => sum + text.length + 1, 0)
  const index = statement.start + Math.min(lineStart + column - 1, statement.text.length)
  const lines = script.slice(0, index).split('\n')
  return { index, line: lines.length, before: lines.at(-1)!, after: /^[^\r\n]*/.exec(script.slice(index))![0] }
}
