import { ANY, type CharSet, complement, intersection, printSet, propertySet, union, withBothCases } from './char-set.ts'
import { javaPropertySet, LINE_ENDS, shorthandSet, VERTICAL_SPACE } from './classes.ts'

export type Dialect = 'ecma' | 'java'

const CONTROLS: Record<string, number> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13, e: 27 }
const LINE_END = printSet(LINE_ENDS)
const JAVA_ESCAPES: Record<string, string> = {
  A: '^',
  G: '^',
  z: '$',
  Z: `(?=(?:\\r\\n|${LINE_END})?$)`,
  R: `(?:\\r\\n|${printSet(VERTICAL_SPACE)})`
}

/**
 * Rewrites a pattern as a JavaScript regular expression that uses the Unicode flag. Every character and class becomes a
 * list of code point ranges, because engines disagree on the meaning of `.`, `\s` and `\p{…}`. Group number N is named
 * `gN`. Throws a SyntaxError for invalid syntax, but does not find every error.
 */
export function translate(pattern: string, dialect: Dialect): string {
  return new Translator(dialect === 'java' ? withoutQuotes(pattern) : pattern, dialect).pattern()
}

/** Java treats all characters between `\Q` and `\E` as literals. */
const withoutQuotes = (pattern: string): string =>
  pattern.replaceAll(/\\Q(.*?)(?:\\E|$)|\\./gs, (escape, quoted?: string) =>
    quoted === undefined ? escape : Array.from(quoted, (char) => `\\x{${char.codePointAt(0)!.toString(16)}}`).join('')
  )

class Translator {
  readonly #text: string
  readonly #isJava: boolean
  readonly #groupNumbers = new Map<string, number>()
  #at = 0
  #groups = 0
  #atomicGroups = 0
  /** The letters of Java's inline flags that are in effect. */
  #flags = ''

  constructor(text: string, dialect: Dialect) {
    this.#text = text
    this.#isJava = dialect === 'java'
  }

  pattern(): string {
    const source = this.#alternatives()
    if (this.#at < this.#text.length) this.#fail()
    // A backreference may precede the group that it names.
    return source.replaceAll(/\\k<=([^>]+)>/g, (_, name: string) => `\\k<g${this.#groupNumbers.get(name)}>`)
  }

  #alternatives(): string {
    let source = ''
    for (this.#skipComments(); this.#at < this.#text.length && this.#text[this.#at] !== ')'; this.#skipComments()) {
      source += this.#take(/\|/y) ? '|' : this.#quantified(this.#atom())
    }
    return source
  }

  #quantified(atom: string): string {
    this.#skipComments()
    const [, count, mode] = this.#take(/([*+?]|\{\d+,?\d*\})([?+]?)/y) ?? []
    if (count === undefined) return atom
    const repeated = `(?:${atom})${count.replaceAll(/\b0+\B/g, '')}`
    return this.#quantified(mode === '+' ? this.#atomic(repeated) : repeated + mode)
  }

  /** JavaScript has no atomic groups, but it never backtracks into a lookahead. */
  #atomic(source: string): string {
    const name = `a${this.#atomicGroups++}`
    return `(?:(?=(?<${name}>${source}))\\k<${name}>)`
  }

  #atom(): string {
    const isMultiline = this.#flags.includes('m')
    if (this.#take(/\(/y)) return this.#group()
    if (this.#take(/\^/y)) return isMultiline ? `(?<=^|${LINE_END})` : '^'
    if (this.#take(/\$/y)) return isMultiline ? `(?=$|${LINE_END})` : '$'
    if (this.#take(/\./y)) return printSet(this.#flags.includes('s') ? ANY : complement(LINE_ENDS))
    if (this.#take(/\[/y)) return printSet(this.#class())
    if (this.#take(/[*+?]/y)) this.#fail()
    const [escape, letter, number, name] = this.#take(/\\(?:([bBAGzZR])|([1-9]\d*)|k<([^>]+)>)/y) ?? []
    if (letter !== undefined) return JAVA_ESCAPES[letter] ?? escape!
    if (escape !== undefined) return number === undefined ? `\\k<=${name}>` : `\\k<g${number}>`
    return printSet(this.#cased(this.#namedSet() ?? this.#range(this.#char())))
  }

  #group(): string {
    const outerFlags = this.#flags
    const [, on, off = '', end] = this.#take(/\?([idmsuxU]*)(?:-([idmsuxU]*))?([:)])/y) ?? []
    if (on !== undefined) this.#flags = Array.from(outerFlags + on, (flag) => (off.includes(flag) ? '' : flag)).join('')
    if (end === ')') return ''
    const kind = end === ':' ? '?:' : (this.#take(/\?(?:<?[=!]|>)/y)?.[0] ?? this.#capture())
    const source = this.#alternatives()
    if (!this.#take(/\)/y)) this.#fail()
    this.#flags = outerFlags
    return kind === '?>' ? this.#atomic(source) : `(${kind}${source})`
  }

  #capture(): string {
    const name = this.#take(/\?P?<([^>]+)>/y)?.[1]
    this.#groups++
    if (name !== undefined) this.#groupNumbers.set(name, this.#groups)
    return `?<g${this.#groups}>`
  }

  /** In Java, character classes can be nested, `&&` intersects them, and a leading `]` is a literal character. */
  #class(): CharSet {
    const isNegated = this.#take(/\^/y) !== undefined
    const start = this.#at
    const operands: CharSet[][] = [[]]
    while ((this.#isJava && this.#at === start) || !this.#take(/\]/y)) {
      if (this.#isJava && this.#take(/&&/y)) operands.push([])
      else operands.at(-1)!.push(this.#isJava && this.#take(/\[/y) ? this.#class() : this.#cased(this.#member()))
      this.#skipComments()
    }
    const sets = operands.filter((members) => members.length > 0).map((members) => union(...members))
    const set = sets.length === 0 ? [] : sets.reduce(intersection)
    return isNegated ? complement(set) : set
  }

  #member(): CharSet {
    const named = this.#namedSet()
    if (named !== undefined) return named
    const first = this.#char()
    const isRange = this.#take(this.#isJava ? /-(?![[\]]|\\[dswpDSWP])/y : /-(?!\])/y)
    return this.#range(first, isRange ? this.#char() : first)
  }

  #range(first: number, last = first): CharSet {
    return first <= last ? [[first, last]] : this.#fail()
  }

  #namedSet(): CharSet | undefined {
    const isUnicode = this.#flags.includes('U')
    const shorthand = this.#take(this.#isJava ? /\\([dswhv])/iy : /\\([dsw])/iy)?.[1]
    if (shorthand !== undefined) return shorthandSet(shorthand, isUnicode)
    const [, letter, long, name = long] = this.#take(/\\(p)(?:\{([^}]+)\}|(\w))/iy) ?? []
    if (name === undefined) return undefined
    const set = this.#isJava ? javaPropertySet(name, isUnicode) : propertySet(`\\p{${name}}`)
    return letter === 'p' ? set : complement(set)
  }

  #char(): number {
    const [, high, low] = this.#take(/\\u([dD][89abAB]\w\w)\\u([dD][c-fC-F]\w\w)/y) ?? []
    if (high !== undefined) return String.fromCharCode(parseInt(high, 16), parseInt(low!, 16)).codePointAt(0)!
    const hex = this.#take(/\\(?:[ux]\{[\da-fA-F]+\}|x[\da-fA-F]{2}|u[\da-fA-F]{4})/y)?.[0]
    if (hex !== undefined) return parseInt(hex.replaceAll(/[\\ux{}]/g, ''), 16)
    const octal = this.#take(/\\(0(?:[0-3]?[0-7]{1,2})?)/y)?.[1]
    if (octal !== undefined) return parseInt(octal, 8)
    const [, control, letter] = this.#take(/\\(?:c([a-zA-Z])|([abtnvfre]))/y) ?? []
    if (control !== undefined) return control.charCodeAt(0) % 32
    if (letter !== undefined) return CONTROLS[letter]!
    const [, plain, escaped = plain] = this.#take(/([^\\])|\\([^a-zA-Z\d])/uy) ?? this.#fail()
    return escaped!.codePointAt(0)!
  }

  #cased(set: CharSet): CharSet {
    return this.#flags.includes('i') ? withBothCases(set, /u/i.test(this.#flags)) : set
  }

  #skipComments(): void {
    if (this.#flags.includes('x')) this.#take(/(?:[\t-\r ]|#.*)*/y)
  }

  #take(token: RegExp): RegExpExecArray | undefined {
    token.lastIndex = this.#at
    const match = token.exec(this.#text) ?? undefined
    if (match !== undefined) this.#at = token.lastIndex
    return match
  }

  #fail(): never {
    throw new SyntaxError(`unexpected character at index ${this.#at}`)
  }
}
