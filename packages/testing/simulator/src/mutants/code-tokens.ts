export interface Token {
  readonly text: string
  readonly start: number
  readonly end: number
  /** Whether the token is an identifier that may be renamed, as opposed to a keyword or literal. */
  readonly isName: boolean
}

const skipped = /\s+|\/\/.*|\/\*[^]*?\*\//u
const quoted = /'(?:[^'\\\n]|\\[^])*'|"(?:[^"\\\n]|\\[^])*"|`(?:[^`\\]|\\[^])*`/u
/** A slash starts a regular expression wherever an operand is expected. */
const pattern = /(?<=(?:[(,=:[!&|?{};>]|\breturn)\s*)\/(?:[^/\\\n[]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/\w*/u
const word = /#?[\p{ID_Start}$_][\p{ID_Continue}$]*/u
const literals = `${quoted.source}|${pattern.source}`
const tokenPattern = new RegExp(`${skipped.source}|(?<token>${literals}|(?<word>${word.source})|\\d[\\w.]*|[^])`, 'gu')

const keywords = new Set(
  (
    'async await break case catch class const continue default delete do else export extends false finally for from ' +
    'function get if import in instanceof let new null of return set static super switch this throw true try typeof ' +
    'undefined var void while with yield'
  ).split(' ')
)

/** Tokenizes compiled code. A template literal is a single token, unless it contains a nested template. */
export function tokensOf(code: string): Token[] {
  const tokens: Token[] = []
  for (const { index, 0: text, groups } of code.matchAll(tokenPattern)) {
    if (groups?.['token'] === undefined) continue
    const isName = groups['word'] !== undefined && !keywords.has(text)
    tokens.push({ text, start: index, end: index + text.length, isName })
  }
  return tokens
}
