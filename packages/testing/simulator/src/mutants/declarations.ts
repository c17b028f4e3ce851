import type { Token } from './code-tokens.ts'

/** The token range of a function, method, constant or field. It starts at the name, and `end` is exclusive. */
export interface Declaration {
  readonly name: string
  readonly start: number
  readonly end: number
}

const closingOf = new Map([
  ['(', ')'],
  ['[', ']'],
  ['{', '}']
])

export function declarationsOf(tokens: readonly Token[]): Declaration[] {
  const partners = partnersOf(tokens)
  const declarations: Declaration[] = []
  for (const [start, { text, isName }] of tokens.entries()) {
    if (!isName) continue
    const end = functionEnd(tokens, partners, start) ?? valueEnd(tokens, partners, start)
    if (end !== undefined) declarations.push({ name: text.replace('#', ''), start, end })
  }
  return declarations
}

/** Finds the end of a function or method of the form `name(…) { … }`. */
function functionEnd(tokens: readonly Token[], partners: Partners, start: number): number | undefined {
  const parametersEnd = tokens[start + 1]?.text === '(' ? partners.get(start + 1) : undefined
  if (parametersEnd === undefined || tokens[parametersEnd + 1]?.text !== '{') return undefined
  const bodyEnd = partners.get(parametersEnd + 1)
  return bodyEnd === undefined ? undefined : bodyEnd + 1
}

const beforeValues = new Set(['const', ';', '{', '}'])

/** Finds the end of `const name = …` or of a class field. */
function valueEnd(tokens: readonly Token[], partners: Partners, start: number): number | undefined {
  if (!beforeValues.has(tokens[start - 1]?.text ?? '') || tokens[start + 1]?.text !== '=') return undefined
  let end = start + 2
  while (end < tokens.length && tokens[end]!.text !== ';') end = (partners.get(end) ?? end) + 1
  return end
}

type Partners = ReadonlyMap<number, number>

function partnersOf(tokens: readonly Token[]): Partners {
  const partners = new Map<number, number>()
  const open: { readonly at: number; readonly closing: string }[] = []
  for (const [at, { text }] of tokens.entries()) {
    const closing = closingOf.get(text)
    if (closing !== undefined) open.push({ at, closing })
    else if (open.at(-1)?.closing === text) partners.set(open.pop()!.at, at)
  }
  return partners
}
