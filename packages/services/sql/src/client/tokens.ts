export interface Token {
  /** A `name` is in double quotes. A `string` is in single quotes or dollar quotes. */
  readonly kind: 'word' | 'name' | 'string' | 'comment' | 'symbol'
  readonly text: string
  readonly start: number
  /** True if the text ends before the closing quote or the end of the comment. */
  readonly isOpen: boolean
}

const OPENING = /--|\/\*|[eE]?'|"|\$(?:[\p{L}_][\p{L}\d_]*)?\$|([\p{L}\d_][\p{L}\p{M}\d_$]*)|\S/gu

/** Tokenizes SQL as DuckDB does, but only in enough detail to find statements and names. Whitespace is skipped. */
export function tokensOf(sql: string): Token[] {
  const tokens: Token[] = []
  for (let token = tokenAt(sql, 0); token !== undefined; token = tokenAt(sql, endOf(token))) tokens.push(token)
  return tokens
}

/** Returns the first token that starts at `from` or later. */
export function tokenAt(sql: string, from: number): Token | undefined {
  OPENING.lastIndex = from
  const match = OPENING.exec(sql)
  if (match === null) return undefined
  const [kind, end] =
    match[1] === undefined ? restOf(match[0], sql, OPENING.lastIndex) : (['word', OPENING.lastIndex] as const)
  return { kind, text: sql.slice(match.index, end), start: match.index, isOpen: end === undefined }
}

export const endOf = ({ start, text }: Token): number => start + text.length

/**
 * Returns the kind of the token that begins with `opening`, and its end index (undefined if the token is unterminated).
 */
function restOf(opening: string, sql: string, from: number): readonly [Token['kind'], number | undefined] {
  if (opening === '--') return ['comment', endOfLine(sql, from)]
  if (opening === '/*') return ['comment', endOfComment(sql, from)]
  if (opening === '"') return ['name', endOfQuoted(sql, from, /""|(")/g)]
  if (opening === "'") return ['string', endOfQuoted(sql, from, /''|(')/g)]
  if (opening.endsWith("'")) return ['string', endOfQuoted(sql, from, /\\.|''|(')/gs)]
  if (!/^\$.*\$$/.test(opening)) return ['symbol', from]
  const closing = sql.indexOf(opening, from)
  return ['string', closing < 0 ? undefined : closing + opening.length]
}

function endOfLine(sql: string, from: number): number {
  const lineBreak = /[\r\n]/g
  lineBreak.lastIndex = from
  return lineBreak.exec(sql)?.index ?? sql.length
}

/** `marks` matches the escapes, and captures the closing quote. */
function endOfQuoted(sql: string, from: number, marks: RegExp): number | undefined {
  marks.lastIndex = from
  for (const match of sql.matchAll(marks)) if (match[1] !== undefined) return match.index + 1
  return undefined
}

/** Block comments nest. */
function endOfComment(sql: string, from: number): number | undefined {
  const marks = /\/\*|\*\//g
  marks.lastIndex = from
  let depth = 1
  for (const match of sql.matchAll(marks)) {
    depth += match[0] === '/*' ? 1 : -1
    if (depth === 0) return match.index + 2
  }
  return undefined
}
