import { parseDecimal, parseJson } from '@gregor/data'
import { timeOf } from './times.ts'
import { type Comparison, comparisonsIn, type Condition, type Operand } from './condition.ts'
import { operatorOf, pathOf, quotedOperand, tokens, unquote } from './syntax.ts'

export interface ParsedFilter {
  readonly condition: Condition
  /** Set if the filter looks like a condition but cannot be parsed as one. `condition` is then the literal text. */
  readonly problem?: string
}

/** Operators and function calls, including those of query languages that the console does not support. */
const conditionLike = new RegExp(
  [
    /[\p{L}\p{N}_)\]"'”’]\s*(?:[=<>≠≤≥~＝＜＞]|![=~]|&&|\|\|)|^[<>=]+\s*\d/u,
    /["”]\s*:|:\s*\[|\w\(["'.]|\sin\s*[([]/u,
    /\s(?:i?like|matches|regexp?|\w+with)\s+["'/%]/u,
    /\s(?:between|eq|ne|[gl]te?|[gl]e|(?:greater|less|more) than)\s+["'\d]/u,
    /^\S+\s+(?:equals|eq|not contains)\s+\S+$/u
  ]
    .map(({ source }) => source)
    .join('|'),
  'iu'
)

/**
 * A filter that is parsed as conditions is also searched for as literal text, because URLs and log lines can look like
 * conditions.
 */
export function parseFilter(typed: string): ParsedFilter {
  const search = typed.trim()
  const [, source, flags = ''] = /^\/(.+)\/(i?)$/.exec(search) ?? []
  if (source !== undefined) return { condition: { kind: 'pattern', source, flags } }
  const text = { kind: 'text', text: search } as const
  // Compiling the parser's regular expressions takes about 20 ms, which the most common searches do not need.
  if (/^[\w.@-]*$/.test(search)) return { condition: text }
  try {
    const parser = new Parser(search)
    const condition = parser.filter()
    const hasComparison = comparisonsIn(condition).length > 0
    if (!hasComparison && parser.hasPhrase && !/\s(?:AND|OR|&&|\|\|)\s/.test(search)) return { condition: text }
    if (condition.kind === 'text') return { condition: search.startsWith('(') ? text : condition }
    const mayMissText = hasComparison || parser.hasNegation
    return { condition: mayMissText ? { kind: 'or', parts: [condition, { ...text, kind: 'literal' }] } : condition }
  } catch (error) {
    if (!(error instanceof NotUnderstood)) throw error
    const isUrlOrMarkup = /^(?:<[^\d\s=]|\S*:\/\/\S*$)/.test(search)
    return conditionLike.test(search) && !isUrlOrMarkup
      ? { condition: text, problem: error.message }
      : { condition: text }
  }
}

/** Whether the text has the form of a time, but names none, like February 30. */
const isUnrealTime = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d(?:[T ]\d\d?:[\d:.]+Z?)?$/i.test(text) && timeOf(text) === undefined

class NotUnderstood extends Error {}

const joined = (kind: 'and' | 'or', parts: Condition[]): Condition => (parts.length === 1 ? parts[0]! : { kind, parts })

class Parser {
  /** True if the filter has several unquoted words in a row, as in `No such file or directory`. */
  hasPhrase = false
  hasNegation = false
  readonly #text: string
  #at = 0
  #depth = 0

  constructor(text: string) {
    this.#text = text
  }

  filter(): Condition {
    this.#take(/where\s(?=.*[=<>])/iy)
    const condition = this.#or()
    // A pasted piece of JSON can end with punctuation.
    if (comparisonsIn(condition).length > 0) this.#take(/[\s,;}\]]+/y)
    if (this.#rest !== '') throw new NotUnderstood(`\`${this.#rest}\` is unexpected`)
    return condition
  }

  get #rest(): string {
    return this.#text.slice(this.#at).trim()
  }

  #or(): Condition {
    const parts = [this.#and()]
    while (this.#take(tokens.or)) parts.push(this.#and())
    return joined('or', parts)
  }

  #and(): Condition {
    const parts = [this.#term()]
    while (this.#take(tokens.and)) parts.push(this.#term())
    return joined('and', parts)
  }

  #term(): Condition {
    if (this.#take(tokens.not)) {
      this.hasNegation = true
      return { kind: 'not', part: this.#term() }
    }
    if (this.#take(/\(/y)) return this.#group()
    const start = this.#take(tokens.comparisonStart)
    if (start) return this.#comparison(start[1]!, (start[2] ?? start[3]!).trim())
    const object = this.#peek(/\{/y) && this.#json()
    if (object)
      return { kind: 'comparison', path: { text: '', names: [], depth: 'any' }, operator: '=', operands: [object] }
    const quoted = this.#take(tokens.quoted)
    if (quoted) return { kind: 'text', text: unquote(quoted[0]) }
    const text = this.#unquoted()
    if (text === '') throw new NotUnderstood('a condition is missing')
    if (conditionLike.test(text) || this.#peek(tokens.comparisonStart))
      throw new NotUnderstood(`\`${text}\` is not a field followed by an operator and a value`)
    this.hasPhrase ||= /\s/.test(text)
    return { kind: 'text', text }
  }

  #group(): Condition {
    this.#depth++
    const condition = this.#or()
    if (!this.#take(/\)/y)) throw new NotUnderstood('a closing parenthesis is missing')
    this.#depth--
    return condition
  }

  #comparison(field: string, typed: string): Condition {
    const operator = operatorOf(typed)
    const start = this.#at
    const isList = /in$/i.test(typed) || (typed === ':' && this.#peek(/\(/y))
    const operands = isList ? this.#list() : [this.#operand(typed)]
    const comparison: Comparison = { kind: 'comparison', path: pathOf(field, typed), operator, operands }
    const { text, isQuoted } = operands[0]!
    const unreal = operands.find((operand) => !operand.isQuoted && isUnrealTime(operand.text))
    if (unreal !== undefined && operator !== 'contains')
      throw new NotUnderstood(`\`${unreal.text}\` is not a valid time`)
    if (/[<>]/.test(operator) && !isQuoted && parseDecimal(text) === undefined && timeOf(text) === undefined)
      throw new NotUnderstood(
        `\`${operator}\` needs a number such as 1500.5, a date such as 2026-03-01, or quoted text`
      )
    return operator === '=' && !isList ? this.#withFollowingWords(comparison, start) : comparison
  }

  /** `status = failed or pending` lists values of one field, but `title = War and Peace` has a single value. */
  #withFollowingWords(comparison: Comparison, start: number): Condition {
    const operands = [...comparison.operands]
    const texts: Condition[] = []
    for (let end = this.#at; ; end = this.#at) {
      const keyword = this.#take(/(?:(or)|and)\s+(?=[^(])/iy)
      if (!keyword || this.#peek(tokens.comparisonStart) || this.#peek(tokens.not)) {
        this.#at = end
        break
      }
      if (keyword[1] === undefined) texts.push(this.#term())
      else operands.push(this.#operand(keyword[1]))
    }
    const split = joined('and', [{ ...comparison, operands }, ...texts])
    if (operands.length + texts.length === 1 || operands[0]!.isQuoted) return split
    const whole = { text: this.#text.slice(start, this.#at).trim(), isQuoted: true }
    return { kind: 'or', parts: [split, { ...comparison, operands: [whole] }] }
  }

  #operand(operator: string): Operand {
    const quoted = this.#take(tokens.quoted)
    if (quoted) return quotedOperand(quoted[0])
    if (this.#peek(tokens.openQuote)) throw new NotUnderstood('a closing quote is missing')
    if (this.#peek(/[[{]/y)) {
      const json = this.#json()
      if (json === undefined) throw new NotUnderstood(`\`${this.#rest}\` is not complete JSON`)
      return json
    }
    const text = this.#unquoted().replace(/^([^[{]*?[^\s,;}\]])[\s,;}\]]+$/, '$1')
    if (text === '') throw new NotUnderstood(`a value is missing after \`${operator}\``)
    if (/^[=<>~!]/.test(text)) throw new NotUnderstood(`\`${operator}${text[0]}\` is not an operator`)
    if (/\s[=<>!]+\s/.test(text)) throw new NotUnderstood(`\`${text}\` is not a value`)
    return { text, isQuoted: false }
  }

  #list(): Operand[] {
    const operands: Operand[] = []
    this.#take(/[([]/y)
    do {
      const quoted = this.#take(tokens.quoted)
      const text = quoted ? undefined : this.#take(/(?:(?!\sor\s)[^,)\]])+/iy)?.[0].trim()
      if (quoted) operands.push(quotedOperand(quoted[0]))
      else if (text) operands.push({ text, isQuoted: false })
    } while (this.#take(/,|or\s/iy))
    if (operands.length > 0 && this.#take(/[)\]]/y)) return operands
    throw new NotUnderstood('the list of values is incomplete')
  }

  /** Reads the shortest complete JSON object or array at the current position. */
  #json(): Operand | undefined {
    for (const { index } of this.#text.slice(this.#at).matchAll(/[\]}]/g)) {
      const text = this.#text.slice(this.#at, this.#at + index + 1)
      const parsed = parseJson(text.includes('"') ? text : text.replaceAll(/[“”„'‘’]/g, '"'))
      if (!parsed.ok) continue
      this.#at += text.length
      return { text, isQuoted: false, json: parsed.value }
    }
    return undefined
  }

  /** Reads up to the next keyword, the next comparison, or the parenthesis that closes the current group. */
  #unquoted(): string {
    const start = this.#at
    for (let open = 0, isInUrl = false; this.#at < this.#text.length; this.#at++) {
      const character = this.#text[this.#at]
      if (character === '(') open++
      if (character === ')' && open-- === 0 && this.#depth > 0) break
      isInUrl = character === '?' || (isInUrl && character !== ' ')
      tokens.textEnd.lastIndex = this.#at
      if (this.#at > start && !isInUrl && tokens.textEnd.test(this.#text)) break
    }
    return this.#text.slice(start, this.#at).trim()
  }

  /** Skips whitespace, and returns the match of a sticky expression without consuming it. */
  #peek(token: RegExp): RegExpExecArray | undefined {
    while (/\s/.test(this.#text[this.#at] ?? '')) this.#at++
    token.lastIndex = this.#at
    return token.exec(this.#text) ?? undefined
  }

  #take(token: RegExp): RegExpExecArray | undefined {
    const match = this.#peek(token)
    this.#at += match?.[0].length ?? 0
    return match
  }
}
