import { type CharSet, complement, propertySet, setOf, union } from './char-set.ts'

export const LINE_ENDS = setOf('\n\r\u2028\u2029')
export const VERTICAL_SPACE = setOf('\n-\r\x85\u2028\u2029')
const HORIZONTAL_SPACE = '\t \xa0\u1680\u2000-\u200a\u202f\u205f\u3000'

/** The escapes `\d`, `\w` and `\s` of ECMA-262, and Java's `\h` and `\v`. */
const shorthands: Record<string, CharSet> = {
  d: setOf('0-9'),
  w: setOf('0-9A-Za-z_'),
  s: union(setOf(`${HORIZONTAL_SPACE}\v\f\ufeff`), LINE_ENDS),
  h: setOf(`${HORIZONTAL_SPACE}\u180e`),
  v: VERTICAL_SPACE
}

/** Java's flag `U` extends these escapes and POSIX classes to all of Unicode. */
const unicodeClasses = new Map([
  ['d', ['Nd']],
  ['w', ['Alphabetic', 'M', 'Nd', 'Pc', 'Join_Control']],
  ['Alpha', ['Alphabetic']],
  ['Alnum', ['Alphabetic', 'Nd']],
  ['Digit', ['Nd']],
  ['Lower', ['Lowercase']],
  ['Upper', ['Uppercase']],
  ['Punct', ['P']],
  ['javaLetter', ['L']],
  ['javaLetterOrDigit', ['L', 'Nd']],
  ['javaDigit', ['Nd']],
  ['javaLowerCase', ['Lowercase']],
  ['javaUpperCase', ['Uppercase']],
  ['javaAlphabetic', ['Alphabetic']]
])

/** Java's POSIX classes, and the most common Unicode blocks. JavaScript has no data about blocks. */
const javaClasses = new Map(
  Object.entries({
    Lower: 'a-z',
    Upper: 'A-Z',
    Alpha: 'A-Za-z',
    Digit: '0-9',
    Alnum: '0-9A-Za-z',
    Punct: '!-/:-@[-`{-~',
    Graph: '!-~',
    Print: ' -~',
    Blank: ' \t',
    Cntrl: '\0-\x1f\x7f',
    XDigit: '0-9A-Fa-f',
    Space: '\t-\r ',
    javaWhitespace: '\t-\r\x1c- \u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000',
    InBasicLatin: '\0-\x7f',
    InLatin1Supplement: '\x80-\xff',
    InLatinExtendedA: '\u0100-\u017f',
    InLatinExtendedB: '\u0180-\u024f',
    InCombiningDiacriticalMarks: '\u0300-\u036f',
    InGreek: '\u0370-\u03ff',
    InCyrillic: '\u0400-\u04ff',
    InHebrew: '\u0590-\u05ff',
    InArabic: '\u0600-\u06ff',
    InHiragana: '\u3040-\u309f',
    InKatakana: '\u30a0-\u30ff',
    InCJKUnifiedIdeographs: '\u4e00-\u9fff'
  }).map(([name, members]) => [looseName(name), setOf(members)])
)

function looseName(name: string): string {
  return name.replaceAll(/[-_ ]/g, '').toLowerCase()
}

function unicodeClass(name: string): CharSet | undefined {
  const parts = unicodeClasses.get(name)
  return parts && union(...parts.map((part) => propertySet(`\\p{${part}}`)))
}

/** Returns the set for an escape such as `\d`. An upper-case letter selects the complement. */
export function shorthandSet(letter: string, isUnicode: boolean): CharSet {
  const lower = letter.toLowerCase()
  const set = (isUnicode ? unicodeClass(lower) : undefined) ?? shorthands[lower]!
  return letter === lower ? set : complement(set)
}

/** Returns the set for a name that java.util.regex.Pattern accepts in `\p{…}`. Throws if the name is unknown. */
export function javaPropertySet(name: string, isUnicode: boolean): CharSet {
  const bare = name.replace(/^Is|^(?:sc|script|gc|general_category)=/, '')
  const isWide = isUnicode || name.startsWith('Is') || name.startsWith('java')
  const known = (isWide ? unicodeClass(bare) : undefined) ?? javaClasses.get(looseName(bare))
  if (known !== undefined) return known
  const capitalized = bare.toLowerCase().replaceAll(/(?<=^|_)./g, (letter) => letter.toUpperCase())
  const escapes = [bare, capitalized, `Script=${capitalized}`].map((candidate) => `\\p{${candidate}}`)
  const escape = escapes.find((candidate) => nativePattern(candidate, 'u') !== undefined)
  if (escape === undefined) throw new SyntaxError(`unknown property ${name}`)
  return propertySet(escape)
}

/** Returns undefined if JavaScript does not accept the pattern. */
export function nativePattern(pattern: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(pattern, flags)
  } catch {
    return undefined
  }
}
