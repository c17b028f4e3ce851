/**
 * A Java regular expression that has been translated to RE2 syntax. The original and the translation behave identically
 * unless the input contains line breaks.
 */
export interface TranslatedPattern {
  readonly source: string
  readonly groupNumbers: ReadonlyMap<string, number>
}

/** Throws an Error that names any construct that RE2 does not support or would interpret differently. */
export function translateJavaPattern(pattern: string): TranslatedPattern {
  // Java also expands \Q…\E before parsing.
  const unquoted = pattern.replaceAll(/\\Q(.*?)(?:\\E|$)|\\./gsu, (escape, quoted?: string) =>
    quoted === undefined ? escape : Array.from(quoted, (character) => literal(character.codePointAt(0)!)).join('')
  )
  return new Translator(unquoted).translate()
}

interface Part {
  readonly source: string
  readonly canBeEmpty: boolean
}

/**
 * Java's predefined character classes, without brackets. Only the classes for horizontal and vertical whitespace
 * include non-ASCII characters.
 */
const namedClasses: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    'Lower Upper ASCII Alpha Digit Alnum Punct Graph Print Blank Cntrl XDigit Space'.split(' ').flatMap((name) => [
      [`p{${name}}`, `[:${name.toLowerCase()}:]`],
      [`P{${name}}`, `[:^${name.toLowerCase()}:]`]
    ])
  ),
  d: '[:digit:]',
  D: '[:^digit:]',
  w: '[:word:]',
  W: '[:^word:]',
  s: '[:space:]',
  S: '[:^space:]',
  h: String.raw`\t \xA0\x{1680}\x{180E}\x{2000}-\x{200A}\x{202F}\x{205F}\x{3000}`,
  v: String.raw`\n-\r\x85\x{2028}\x{2029}`
}
const controlCharacters: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, f: 12, r: 13, e: 27 }
const asciiLetters = [
  { first: 0x41, last: 0x5a, toOtherCase: 0x20 },
  { first: 0x61, last: 0x7a, toOtherCase: -0x20 }
]

const literal = (codePoint: number): string => `\\x{${codePoint.toString(16)}}`

class Translator {
  #rest: string
  #flags = new Set<string>()
  #groupCount = 0
  readonly #groupNumbers = new Map<string, number>()

  constructor(pattern: string) {
    this.#rest = pattern
  }

  translate(): TranslatedPattern {
    const { source } = this.#alternatives()
    if (this.#rest !== '') throw new Error('unmatched closing parenthesis')
    return { source, groupNumbers: this.#groupNumbers }
  }

  #alternatives(): Part {
    const branches: Part[][] = [[]]
    while (this.#rest !== '' && !this.#rest.startsWith(')')) {
      if (this.#take(/^\|/)) branches.push([])
      else if (!this.#takeFlags(/^\(\?([a-zA-Z]*)(?:-([a-zA-Z]*))?\)/)) branches.at(-1)!.push(this.#repeated())
    }
    return {
      source: branches.map((parts) => parts.map(({ source }) => source).join('')).join('|'),
      canBeEmpty: branches.some((parts) => parts.every(({ canBeEmpty }) => canBeEmpty))
    }
  }

  #repeated(): Part {
    const atom = this.#atom()
    const [quantifier, sign, min] = this.#take(/^(?:([*+?])|\{(\d+)(?:,\d*)?\})\??/) ?? []
    if (quantifier === undefined) return atom
    if (this.#rest.startsWith('+')) throw new Error(`the possessive quantifier ${quantifier}+ is not supported`)
    // Java and RE2 would capture different text in the groups.
    if (atom.canBeEmpty && sign !== '?')
      throw new Error(`${quantifier} repeats an expression that can match the empty string`)
    const isOptional = sign === undefined ? Number(min) === 0 : sign !== '+'
    return { source: `(?:${atom.source})${quantifier}`, canBeEmpty: atom.canBeEmpty || isOptional }
  }

  #atom(): Part {
    if (this.#rest.startsWith('(')) return this.#group()
    if (/^[*+?{]/.test(this.#rest)) throw new Error(`${this.#rest[0]} is not a valid quantifier here`)
    const [anchor] = this.#take(/^(?:[$^]|\\[AzZ]|\\[bB](?!\{g))/) ?? []
    if (anchor !== undefined) return { source: anchor === '\\Z' ? '$' : anchor, canBeEmpty: true }
    if (this.#take(/^\./)) return { source: '.', canBeEmpty: false }
    const content = this.#take(/^\[/) ? this.#bracketContent() : this.#item(false)
    return { source: this.#foldsUnicode ? `(?i:[${content}])` : `[${content}]`, canBeEmpty: false }
  }

  #group(): Part {
    const outerFlags = new Set(this.#flags)
    const isCapturing = !this.#takeFlags(/^\(\?([a-zA-Z]*)(?:-([a-zA-Z]*))?:/)
    if (isCapturing) {
      const [opening, name] = this.#take(/^\((?:\?P?<([a-zA-Z]\w*)>|(?!\?))/) ?? []
      if (opening === undefined) throw new Error(`groups that start with ${this.#rest.slice(0, 3)} are not supported`)
      this.#groupCount++
      if (name !== undefined && this.#groupNumbers.has(name)) throw new Error(`two groups have the name ${name}`)
      if (name !== undefined) this.#groupNumbers.set(name, this.#groupCount)
    }
    const { source, canBeEmpty } = this.#alternatives()
    if (!this.#take(/^\)/)) throw new Error('a parenthesis is not closed')
    this.#flags = outerFlags
    return { source: isCapturing ? `(${source})` : `(?:${source})`, canBeEmpty }
  }

  /** The flags d, m and s affect only line breaks. */
  #takeFlags(syntax: RegExp): boolean {
    const [whole, on = '', off = ''] = this.#take(syntax) ?? []
    const [unsupported] = /[^idmsu]/.exec(on + off) ?? []
    if (unsupported !== undefined) throw new Error(`the flag ${unsupported} is not supported`)
    for (const flag of on) this.#flags.add(flag)
    for (const flag of off) this.#flags.delete(flag)
    return whole !== undefined
  }

  get #foldsUnicode(): boolean {
    return this.#flags.has('i') && this.#flags.has('u')
  }

  #bracketContent(): string {
    let content = this.#take(/^\^/)?.[0] ?? ''
    do {
      if (/^(?:\[|&&)/.test(this.#rest)) throw new Error('nested classes and && inside [ ] are not supported')
      content += this.#item(true)
    } while (!this.#take(/^\]/))
    return content
  }

  /** Translates a character, range or predefined class for use inside brackets. */
  #item(allowsRange: boolean): string {
    const [, name] = this.#take(/^\\([dDwWsShv]|[pP](?:\{[^}]*\}|[A-Z]))/) ?? []
    if (name !== undefined) return this.#namedClass(name)
    const first = this.#character()
    const last = allowsRange && this.#take(/^-(?![[\]])/) ? this.#character() : first
    const ranges = [[first, last] as const]
    // Without the u flag, Java ignores case only for ASCII. RE2 would also match Ü with ü, and the Kelvin sign with k.
    for (const letters of this.#flags.has('i') ? asciiLetters : []) {
      const [from, to] = [Math.max(first, letters.first), Math.min(last, letters.last)]
      if (from <= to) ranges.push([from + letters.toOtherCase, to + letters.toOtherCase])
    }
    return ranges.map(([from, to]) => `${literal(from)}-${literal(to)}`).join('')
  }

  #namedClass(name: string): string {
    if (this.#flags.has('i') && /^p\{(?:Lower|Upper|L[lut])\}/i.test(name)) {
      throw new Error(`\\${name} is not supported together with the flag i`)
    }
    // RE2 and Java use the same names for Unicode categories such as \p{L}. RE2 rejects Java's other property names.
    return namedClasses[name] ?? `\\${name}`
  }

  #character(): number {
    const [, ...hex] = this.#take(/^\\(?:x([\da-fA-F]{2})|x\{([\da-fA-F]+)\}|u(?![dD][89a-fA-F])([\da-fA-F]{4}))/) ?? []
    if (hex.length > 0) return Number.parseInt(hex.join(''), 16)
    const [, octal] = this.#take(/^\\0([0-3][0-7]{2}|[0-7]{1,2})/) ?? []
    if (octal !== undefined) return Number.parseInt(octal, 8)
    const [, backslash, character] = this.#take(/^(\\?)(.)/su) ?? []
    if (character === undefined) throw new Error('a bracket is not closed')
    if (backslash === '' || !/[a-zA-Z\d]/.test(character)) return character.codePointAt(0)!
    const control = controlCharacters[character]
    if (control === undefined) throw new Error(`\\${character} is not supported`)
    return control
  }

  #take(syntax: RegExp): RegExpExecArray | null {
    const found = syntax.exec(this.#rest)
    if (found !== null) this.#rest = this.#rest.slice(found[0].length)
    return found
  }
}
