/** A set of code points, as sorted ranges that include both ends and do not touch each other. */
export type CharSet = readonly (readonly [first: number, last: number])[]

const CODE_POINT_MAX = 0x10ffff
const SURROGATES = [0xd800, 0xdfff] as const

export const ANY: CharSet = [[0, CODE_POINT_MAX]]

export function union(...sets: readonly CharSet[]): CharSet {
  const merged: [number, number][] = []
  for (const [first, last] of sets.flat().sort(([a], [b]) => a - b)) {
    const previous = merged.at(-1)
    if (previous !== undefined && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last)
    else merged.push([first, last])
  }
  return merged
}

export const complement = (set: CharSet): CharSet =>
  [-1, ...set.map(([, last]) => last)]
    .map((before, index) => [before + 1, (set[index]?.[0] ?? CODE_POINT_MAX + 1) - 1] as const)
    .filter(([first, last]) => first <= last)

export const intersection = (a: CharSet, b: CharSet): CharSet => complement(union(complement(a), complement(b)))

/** Builds a set from characters and ranges, such as `a-z_`. */
export const setOf = (members: string): CharSet =>
  union(
    Array.from(members.matchAll(/(.)(?:-(.))?/gsu), ([, first, last = first]) => [
      first!.codePointAt(0)!,
      last!.codePointAt(0)!
    ])
  )

/** Prints the set as a character class for a JavaScript regular expression that uses the Unicode flag. */
export function printSet(set: CharSet): string {
  if (set.length === 0) return printSet(ANY).replace('[', '[^')
  const escaped = (code: number) => `\\u{${code.toString(16)}}`
  return `[${set.map(([first, last]) => (first === last ? escaped(first) : `${escaped(first)}-${escaped(last)}`)).join('')}]`
}

/**
 * Adds the uppercase or lowercase counterpart of each letter. Like Java, this covers only ASCII letters unless
 * `isUnicode` is set.
 */
export function withBothCases(set: CharSet, isUnicode: boolean): CharSet {
  if (isUnicode) {
    const letters = (casedLetters ??= textOf(propertySet('\\p{Changes_When_Casemapped}')))
    return union(set, setOf(letters.match(new RegExp(printSet(set), 'giu'))?.join('') ?? ''))
  }
  const shifted = (letters: string, by: number): CharSet =>
    intersection(set, setOf(letters)).map(([first, last]) => [first + by, last + by])
  return union(set, shifted('A-Z', 32), shifted('a-z', -32))
}

const properties = new Map<string, CharSet>()
let casedLetters: string | undefined
let planes: string[] | undefined

/** Asks JavaScript's engine which code points an escape such as `\p{L}` matches. RE2 knows fewer properties. */
export function propertySet(escape: string): CharSet {
  const known = properties.get(escape)
  if (known !== undefined) return known
  const run = new RegExp(`${escape}+`, 'gu')
  // Surrogates are tested separately, because adjacent surrogates would combine into other code points.
  planes ??= complement([SURROGATES]).map((range) => textOf([range]))
  const runs = planes.flatMap((text) => text.match(run) ?? [])
  const set = union(
    runs.map((text) => [text.codePointAt(0)!, Array.from(text.slice(-2)).at(-1)!.codePointAt(0)!]),
    run.test('\ud800') ? [SURROGATES] : []
  )
  properties.set(escape, set)
  return set
}

function textOf(set: CharSet): string {
  const parts: string[] = []
  for (const [first, last] of set) {
    for (let from = first; from <= last; from += 1024) {
      const codes: number[] = []
      for (let code = from; code <= Math.min(last, from + 1023); code++) codes.push(code)
      parts.push(String.fromCodePoint(...codes))
    }
  }
  return parts.join('')
}
