import { endOf, type Token, tokenAt } from '../../client/tokens.ts'
import { SqlError } from '../../sql-error.ts'

interface Term {
  readonly kind: Token['kind'] | 'unclosed' | 'end'
  /** The text, without the surrounding quotes if it is a name or a plain string. */
  readonly value: string
  readonly position: number
}

/** A word may continue with dots and single dashes, as topic names do. */
const REST_OF_WORD = /(?:[\w.]|-(?!-))*/y

/** Reads the part of a statement that precedes its SELECT. The SELECT itself is parsed by DuckDB. */
export class Scanner {
  readonly #text: string
  #end = 0
  next: Term

  constructor(text: string) {
    this.#text = text
    this.next = this.#read()
  }

  take(): Term {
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
    if (kind === 'unclosed')
      return new SqlError('syntax', `This ${value.startsWith('/*') ? 'comment' : 'quote'} is never closed.`, position)
    const found = kind === 'end' ? 'the statement ends' : `found "${value.slice(0, 40)}"`
    return new SqlError('syntax', `Expected ${expected}, but ${found}.`, position)
  }

  #read(): Term {
    let token = tokenAt(this.#text, this.#end)
    while (token?.kind === 'comment' && !token.isOpen) token = tokenAt(this.#text, endOf(token))
    if (token === undefined) return { kind: 'end', value: '', position: this.#text.length }
    const { kind, text, start: position } = token
    REST_OF_WORD.lastIndex = endOf(token)
    const value = kind === 'word' ? text + REST_OF_WORD.exec(this.#text)![0] : text
    this.#end = position + value.length
    if (token.isOpen) return { kind: 'unclosed', value, position }
    const quote = /^["']/.exec(value)?.[0]
    return { kind, value: quote ? value.slice(1, -1).replaceAll(quote + quote, quote) : value, position }
  }
}

/** Whether the statement changes the cluster. */
export function isChange(text: string): boolean {
  const scanner = new Scanner(text)
  if (scanner.accept('VERIFY')) {
    scanner.take()
    return scanner.accept('REPAIR')
  }
  return ['CREATE', 'DROP', 'REPLAY', 'DISCARD'].some((verb) => scanner.accept(verb))
}
