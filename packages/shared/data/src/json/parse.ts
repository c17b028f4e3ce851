import { err, ok, type Result } from '@gregor/base'
import { positionIn } from './position.ts'
import { type Json, JsonNumber } from './value.ts'

/** The depth is limited so that code can recurse through a parsed value without overflowing the stack. */
const DEPTH_MAX = 256

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const WORDS = [true, false, null]
const QUOTE = 0x22
const BACKSLASH = 0x5c
const SPACE = 0x20

/** Parses JSON, preserving key order and number precision. On failure, the error gives the problem and its position. */
export function parseJson(text: string, depthMax = DEPTH_MAX): Result<Json, string> {
  return run(new Parser(text, depthMax, true))
}

/** Returns the error that `parseJson` would give, without building a value. That can take 80 times the text's size. */
export function jsonProblem(text: string, depthMax = DEPTH_MAX): string | undefined {
  const result = run(new Parser(text, depthMax, false))
  return result.ok ? undefined : result.error
}

function run(parser: Parser): Result<Json, string> {
  try {
    return ok(parser.document())
  } catch (error) {
    if (error instanceof Malformed) return err(error.message)
    throw error
  }
}

/** Replaces Java-style comments with spaces, so that the positions in error messages stay correct. */
export const withoutComments = (text: string): string =>
  text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|\/\/[^\r\n]*|\/\*.*?(?:\*\/|$)/gs, (token) =>
    token.startsWith('//') || /^\/\*.*\*\/$/s.test(token) ? token.replaceAll(/[^\r\n]/g, ' ') : token
  )

class Malformed extends Error {}

class Parser {
  readonly #text: string
  readonly #depthMax: number
  /** If false, the members of objects and arrays are dropped as soon as they are parsed. */
  readonly #keeps: boolean
  #at = 0

  constructor(text: string, depthMax: number, keeps: boolean) {
    this.#keeps = keeps
    this.#text = text
    this.#depthMax = depthMax
  }

  document(): Json {
    const value = this.#value(0)
    if (this.#peek() !== undefined) this.#fail('expected the end of the text')
    return value
  }

  #value(depth: number): Json {
    const first = this.#peek()
    if (first === '"') return this.#string()
    if (first !== '{' && first !== '[') return this.#numberOrWord()
    if (depth === this.#depthMax) this.#fail(`nested deeper than ${this.#depthMax} levels`)
    this.#at++
    return first === '{' ? this.#object(depth + 1) : this.#array(depth + 1)
  }

  #object(depth: number): Json {
    const object = new Map<string, Json>()
    if (this.#take('}')) return object
    do {
      if (this.#peek() !== '"') this.#fail('expected a key in double quotes')
      const key = this.#string()
      if (!this.#take(':')) this.#fail("expected ':'")
      const value = this.#value(depth)
      if (this.#keeps) object.set(key, value)
    } while (this.#take(','))
    return this.#take('}') ? object : this.#fail("expected ',' or '}'")
  }

  #array(depth: number): Json {
    const array: Json[] = []
    if (this.#take(']')) return array
    do {
      const value = this.#value(depth)
      if (this.#keeps) array.push(value)
    } while (this.#take(','))
    return this.#take(']') ? array : this.#fail("expected ',' or ']'")
  }

  #string(): string {
    const text = this.#text
    let plain = true
    for (let end = this.#at + 1; end < text.length; end++) {
      const code = text.charCodeAt(end)
      if (code === QUOTE) {
        const value = plain ? text.slice(this.#at + 1, end) : this.#unescape(text.slice(this.#at, end + 1))
        this.#at = end + 1
        return value
      }
      if (code === BACKSLASH) end++
      if (code === BACKSLASH || code < SPACE) plain = false
    }
    return this.#fail('unterminated string')
  }

  #unescape(literal: string): string {
    try {
      return JSON.parse(literal) as string
    } catch {
      return this.#fail('invalid escape sequence or control character in the string')
    }
  }

  #numberOrWord(): Json {
    NUMBER.lastIndex = this.#at
    const number = NUMBER.exec(this.#text)
    if (number !== null) {
      this.#at = NUMBER.lastIndex
      return new JsonNumber(number[0])
    }
    const word = WORDS.find((word) => this.#text.startsWith(String(word), this.#at))
    if (word === undefined) this.#fail('expected a value')
    this.#at += String(word).length
    return word
  }

  #peek(): string | undefined {
    let next = this.#text[this.#at]
    while (next === ' ' || next === '\n' || next === '\r' || next === '\t') next = this.#text[++this.#at]
    return next
  }

  #take(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#at++
    return true
  }

  #fail(what: string): never {
    throw new Malformed(`${what} at ${positionIn(this.#text, this.#at)}`)
  }
}
