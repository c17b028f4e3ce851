import { SqlError } from '../../sql-error.ts'

export interface Token {
  readonly kind: 'word' | 'name' | 'text' | 'symbol' | 'end'
  /** The token's text, without the surrounding quotes if it is a name or a string. */
  readonly value: string
  readonly position: number
}

const SPACE = /(?:\s|--[^\n]*|\/\*[^]*?\*\/)*/y
/** A word may contain dots and single dashes, as topic names do. */
const TOKEN = /(\w(?:[\w.]|-(?!-))*)|"((?:[^"]|"")*)"|'((?:[^']|'')*)'|([^])/uy

/** Tokenizes the part of a statement that precedes its SELECT. The SELECT itself is parsed by DuckDB. */
export class Scanner {
  readonly #text: string
  #end = 0
  next: Token

  constructor(text: string) {
    this.#text = text
    this.next = this.#read()
  }

  take(): Token {
    const token = this.next
    this.next = this.#read()
    return token
  }

  /** Consumes the given keywords or symbols if the next tokens match all of them. */
  accept(...expected: readonly string[]): boolean {
    const [next, end] = [this.next, this.#end]
    for (const value of expected) {
      const token = this.take()
      if ((token.kind === 'word' || token.kind === 'symbol') && token.value.toUpperCase() === value) continue
      this.next = next
      this.#end = end
      return false
    }
    return true
  }

  expect(value: string, description = value): void {
    if (!this.accept(value)) throw this.unexpected(description)
  }

  unexpected(expected: string): SqlError {
    const { kind, value, position } = this.next
    if (kind === 'symbol' && (value === '"' || value === "'"))
      return new SqlError('syntax', 'This quote is never closed.', position)
    const found = kind === 'end' ? 'the statement ends' : `found "${value.slice(0, 40)}"`
    return new SqlError('syntax', `Expected ${expected}, but ${found}.`, position)
  }

  #read(): Token {
    SPACE.lastIndex = this.#end
    SPACE.test(this.#text)
    const position = (TOKEN.lastIndex = SPACE.lastIndex)
    const [all = '', word, name, text, symbol] = TOKEN.exec(this.#text) ?? []
    this.#end = position + all.length
    if (word !== undefined) return { kind: 'word', value: word, position }
    if (name !== undefined) return { kind: 'name', value: name.replaceAll('""', '"'), position }
    if (text !== undefined) return { kind: 'text', value: text.replaceAll("''", "'"), position }
    return { kind: symbol === undefined ? 'end' : 'symbol', value: symbol ?? '', position }
  }
}
