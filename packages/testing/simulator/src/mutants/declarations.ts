import type { Token } from './code-tokens.ts'

/** A function, a method, a constant or a field: its tokens from its name up to, and without, `end`. */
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

/** What is declared in a file, whatever it is nested in, in the order of its beginnings. */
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

/** `name(…) { … }`: a function or a method. */
function functionEnd(tokens: readonly Token[], partners: Partners, start: number): number | undefined {
  const parametersEnd = tokens[start + 1]?.text === '(' ? partners.get(start + 1) : undefined
  if (parametersEnd === undefined || tokens[parametersEnd + 1]?.text !== '{') return undefined
  const bodyEnd = partners.get(parametersEnd + 1)
  return bodyEnd === undefined ? undefined : bodyEnd + 1
}

const beforeValues = new Set(['const', ';', '{', '}'])

/** `const name = …`, or a field of a class. */
function valueEnd(tokens: readonly Token[], partners: Partners, start: number): number | undefined {
  if (!beforeValues.has(tokens[start - 1]?.text ?? '') || tokens[start + 1]?.text !== '=') return undefined
  let end = start + 2
  while (end < tokens.length && tokens[end]!.text !== ';') end = (partners.get(end) ?? end) + 1
  return end
}

type Partners = ReadonlyMap<number, number>

/** The closing bracket of each opening one. */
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
