import { positionIn } from '@gregor/data'
import { invalid } from '../refusal.ts'
import { parseInteger, unescapeBytes } from './literals.ts'

const SKIPPED = /\s+|\/\/[^\n]*|\/\*[^]*?\*\//y
const TOKEN =
  /[A-Za-z_]\w*|\.?\d(?:[eE][+-]|[\w.])*|"[^"\\\n]*(?:\\[^\n][^"\\\n]*)*"|'[^'\\\n]*(?:\\[^\n][^'\\\n]*)*'|[^]/y
/** The maximum nesting depth that protoc allows. */
const DEPTH_MAX = 32

export class Tokens {
  /** The current token, or the empty string at the end of input. */
  current = ''
  readonly #text: string
  #start = 0
  #depth = 0

  constructor(text: string) {
    this.#text = text
    this.next()
  }

  get atString(): boolean {
    return /^["']./s.test(this.current)
  }

  next(): string {
    const token = this.current
    this.#start += token.length
    for (SKIPPED.lastIndex = this.#start; SKIPPED.test(this.#text);) this.#start = SKIPPED.lastIndex
    TOKEN.lastIndex = this.#start
    this.current = TOKEN.exec(this.#text)?.[0] ?? ''
    return token
  }

  /** Returns the next `count` tokens after the current token, without consuming them. */
  peek(count: number): string[] {
    const [current, start] = [this.current, this.#start]
    this.next()
    const tokens = Array.from({ length: count }, () => this.next())
    this.current = current
    this.#start = start
    return tokens
  }

  take(token: string): boolean {
    if (this.current !== token) return false
    this.next()
    return true
  }

  expect(token: string): void {
    if (!this.take(token)) this.fail(`'${token}'`)
  }

  name(): string {
    return /^[A-Za-z_]/.test(this.current) ? this.next() : this.fail('a name')
  }

  dottedName(): string {
    let name = this.name()
    while (this.take('.')) name += `.${this.name()}`
    return name
  }

  typeName(): string {
    return (this.take('.') ? '.' : '') + this.dottedName()
  }

  integer(): number {
    const sign = this.take('-') ? -1n : 1n
    const value = parseInteger(this.current) ?? this.fail('an integer')
    this.next()
    return Number(sign * value)
  }

  /** Adjacent string literals are concatenated. */
  string(): Buffer {
    const parts: Buffer[] = []
    while (this.atString) parts.push(unescapeBytes(this.next().slice(1, -1)))
    return parts.length > 0 ? Buffer.concat(parts) : this.fail('a quoted string')
  }

  list<Item>(item: () => Item): Item[] {
    const items = [item()]
    while (this.take(',')) items.push(item())
    return items
  }

  block(statement: () => void, [open, close] = '{}'): void {
    this.expect(open!)
    if (++this.#depth > DEPTH_MAX) invalid(`The schema is nested deeper than ${DEPTH_MAX} levels.`)
    while (!this.take(close!)) {
      if (this.current === '') this.fail(`'${close}'`)
      if (!this.take(';')) statement()
    }
    this.#depth--
  }

  fail(expected: string): never {
    const found = this.current === '' ? 'the end' : `'${this.current}'`
    return invalid(`Expected ${expected} at ${positionIn(this.#text, this.#start)}, but found ${found}.`)
  }
}
