import type { FieldPath, Operand, Operator } from './condition.ts'
import { unescapeJson } from './text.ts'

/** Phones and word processors replace straight quotes with the typographic quotes of the user's language. */
const doubleQuotes = '"“”„«»'
const singleQuotes = "'‘’‚`"
const between = (open: string, close: string): string => String.raw`[${open}](?:[^${close}\\]|\\.)*[${close}]`
/** The alternatives start with different characters. Otherwise a failed match would take exponential time. */
const quoted = `(?:${between('"', '"')}|${between(doubleQuotes.slice(1), doubleQuotes)}|${between(singleQuotes, singleQuotes)})`
const name = String.raw`[\p{L}\p{M}\p{N}_@$#-]+`
const index = String.raw`\[(?:\d*|\*|${quoted})\]`
const path = String.raw`(?!-|\d+(?![\p{L}\d_]))(?:\.?(?:${name}|${quoted})|\.?${index})(?:\.(?:${name}|${quoted}|\*)|\.?${index})*`
/** A colon is not an operator in a URL or in `a::b`. */
const symbol = String.raw`<>|(?::\s*)?[<>]=?|!==?|={1,3}|[≠≤≥]|:(?!//|:)`
const word = String.raw`contains\s|is\s+not\s|is\s|(?:not\s+)?in\s*(?=[(\[])`
const comparisonStart = String.raw`(${path})(?:\s*(${symbol})|\s+(${word}))`
const and = String.raw`and(?![^\s(])|&&`
const or = String.raw`or(?![^\s(])|\|\|`
/**
 * Matches the start of a comparison that follows another without `and` or `or`. It does not match `error: timeout` or
 * `disk is full`, because such phrases are common in ordinary search text.
 */
const separator = String.raw`(?:[,;&|]\s*)?(?:not\s+|[!-])?\({0,9}(?!\p{L}+:\s)${path}\s*(?:${symbol})`

const sticky = (source: string): RegExp => new RegExp(source, 'iuy')

export const tokens = {
  quoted: sticky(quoted),
  openQuote: sticky(`[${doubleQuotes}${singleQuotes}]`),
  comparisonStart: sticky(comparisonStart),
  /** Consecutive comparisons with no keyword between them are combined with AND. */
  and: sticky(String.raw`${and}|(?!\|)(?=${separator})[,;&]?`),
  or: sticky(String.raw`${or}|\|`),
  /** The phrase `not found` is treated as plain text, not as a negation. */
  not: sticky(String.raw`(?:not(?=[\s(])|[!-])\s*(?=\(|${quoted}|${comparisonStart})`),
  /** Matches the end of unquoted text. */
  textEnd: sticky(String.raw`\s+(?:${and}|${or})|\s*(?:&&|\|\|)|(?=[\s,;&|])\s*${separator}`)
}

const operators: Readonly<Record<string, Operator>> = {
  '!=': '!=',
  '!==': '!=',
  '<>': '!=',
  '≠': '!=',
  isnot: '!=',
  notin: '!=',
  '<': '<',
  '<=': '<=',
  '≤': '<=',
  '>': '>',
  '>=': '>=',
  '≥': '>=',
  contains: 'contains'
}

export const operatorOf = (typed: string): Operator => operators[typed.toLowerCase().replaceAll(/[\s:]/g, '')] ?? '='

export const unquote = (text: string): string => unescapeJson(text.slice(1, -1)).replaceAll("\\'", "'")

export const quotedOperand = (typed: string): Operand => ({ text: unquote(typed), isQuoted: true })

const pathPart = new RegExp(`(${quoted})|${name}`, 'gu')

export function pathOf(text: string, operator: string): FieldPath {
  const parts = [...text.replace(/^\$(?=[.[]|$)/, '').matchAll(pathPart)]
  const names = parts.map(([part, inQuotes]) => (inQuotes === undefined ? part : unquote(part)))
  if (/^\$?[.[]/.test(text)) return { text, names, depth: 'top' }
  return { text, names, depth: operator === ':' && parts[0]?.[1] !== undefined ? 'any' : 'nearest' }
}
