import type { Option, OptionValue } from './model.ts'
import type { Tokens } from './tokens.ts'

/** If the next statement is `option name = value;`, parses it into `options`. */
export function takeOption(tokens: Tokens, options: Option[]): boolean {
  if (!tokens.take('option')) return false
  options.push(option(tokens))
  tokens.expect(';')
  return true
}

export function bracketOptions(tokens: Tokens): Option[] {
  if (!tokens.take('[')) return []
  const options = tokens.list(() => option(tokens))
  tokens.expect(']')
  return options
}

function option(tokens: Tokens): Option {
  let name = namePart(tokens, '(', ')')
  while (tokens.take('.')) name += `.${namePart(tokens, '(', ')')}`
  tokens.expect('=')
  return { name, value: value(tokens) }
}

/** An extension name is enclosed in brackets. */
function namePart(tokens: Tokens, open: string, close: string): string {
  if (!tokens.take(open)) return tokens.name()
  const name = tokens.typeName() + (tokens.take('/') ? `/${tokens.dottedName()}` : '')
  tokens.expect(close)
  return open + name + close
}

function value(tokens: Tokens): OptionValue {
  if (tokens.atString) return { bytes: tokens.string() }
  if (tokens.current === '[') return { items: sequence(tokens, '[]', value) }
  if (tokens.current === '{') return { members: sequence(tokens, '{}', member) }
  if (tokens.current === '<') return { members: sequence(tokens, '<>', member) }
  const sign = ['-', '+'].find((sign) => tokens.take(sign)) ?? ''
  return { word: sign + (/^\.?\d/.test(tokens.current) ? tokens.next() : tokens.dottedName()) }
}

function member(tokens: Tokens): Option {
  const name = namePart(tokens, '[', ']')
  tokens.take(':')
  return { name, value: value(tokens) }
}

function sequence<Item>(tokens: Tokens, brackets: string, item: (tokens: Tokens) => Item): Item[] {
  const items: Item[] = []
  tokens.block(() => {
    items.push(item(tokens))
    tokens.take(',')
  }, brackets)
  return items
}
