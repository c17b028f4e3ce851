const escapes = /(?:\\u[\da-fA-F]{4}|\\["\\/bfnrt]){1,1000}/g
const nonAscii = /[^\0-\x7f]/
/** When JSON is embedded in a JSON string, its escape sequences are escaped a second time. */
const ESCAPE_LEVELS_MAX = 3

/** Replaces JSON's escape sequences in any text. Other backslashes are kept. */
export const unescapeJson = (text: string): string =>
  text.includes('\\') ? text.replaceAll(escapes, (run) => JSON.parse(`"${run}"`) as string) : text

/** The letters whose uppercase and lowercase forms still differ after `toLowerCase`. */
const caseVariants: Readonly<Record<string, string>> = { ß: 'ss', ς: 'σ', ı: 'i', 'i\u0307': 'i' }

/** Returns the form in which texts are compared. It ignores case and the differences between NFC and NFD. */
export function fold(text: string): string {
  const lower = text.toLowerCase()
  return nonAscii.test(lower) ? lower.normalize().replaceAll(/[ßςı]|i\u0307/g, (found) => caseVariants[found]!) : lower
}

/** Tests the text as it is stored, and then with each level of JSON escapes removed. */
export function fitsUnescaped(stored: string, fits: (text: string) => boolean): boolean {
  for (let text = stored, level = 0; !fits(text); level++) {
    const unescaped = unescapeJson(text)
    if (level === ESCAPE_LEVELS_MAX || unescaped.length === text.length) return false
    text = unescaped
  }
  return true
}

/**
 * Returns the case-folded variants of the search text, because the user may have pasted it with escapes or typed it
 * with curly quotes.
 */
export function spellingsOf(typed: string): string[] {
  const straight = typed.replaceAll(/[“”„]/g, '"').replaceAll(/[‘’]/g, "'").replaceAll('\u00a0', ' ')
  return [...new Set([typed, unescapeJson(typed), straight, typed.replaceAll("'", '’')].map(fold))]
}

/**
 * Returns a predicate that tests whether a string contains the search text, regardless of case, normalization and JSON
 * escapes.
 */
export function containsText(typed: string): (text: string) => boolean {
  const tests = spellingsOf(typed).map(spellingTest)
  return tests.length === 1 ? tests[0]! : (text) => tests.some((test) => test(text))
}

/** Dots and dashes join the parts of names and values, as in `http.status`, `ord-7` and `1.5`. */
const endsInWord = /[\p{L}\p{N}_][.-]?$/u
const startsInWord = /^[.-]?[\p{L}\p{N}_]/u

/**
 * Like `containsText`, but the match must not begin or end within a word. `status=failed` is neither in
 * `prev_status=failed` nor in `status=failed_over`.
 */
export function containsWords(typed: string): (text: string) => boolean {
  const contains = containsText(typed)
  const spellings = spellingsOf(typed)
  const fits = (form: string): boolean => {
    const folded = fold(form)
    return spellings.some((wanted) => hasWords(folded, wanted))
  }
  return (text) => contains(text) && fitsUnescaped(text, fits)
}

function hasWords(text: string, wanted: string): boolean {
  const [hasOpenStart, hasOpenEnd] = [startsInWord.test(wanted), endsInWord.test(wanted)]
  for (let start = text.indexOf(wanted); start >= 0; start = text.indexOf(wanted, start + 1)) {
    const end = start + wanted.length
    if (hasOpenStart && endsInWord.test(text.slice(Math.max(0, start - 3), start))) continue
    if (!hasOpenEnd || !startsInWord.test(text.slice(end, end + 3))) return true
  }
  return false
}

/** Unescaping and normalizing are slow, so first check that the text contains the longest ASCII part of `wanted`. */
function spellingTest(wanted: string): (text: string) => boolean {
  const anchor = wanted.split(/[^ -~]/).reduce((longest, part) => (part.length > longest.length ? part : longest))
  // These lowercase characters become ASCII letters in `fold`.
  const variants = [...(anchor.includes('s') ? ['ß'] : []), ...(anchor.includes('i') ? ['ı', '\u0307'] : [])]
  const hasEscape = escapeTest(anchor + anchor.toUpperCase() + (variants.length > 0 ? 'ßẞıİ\u0307' : ''))
  const clues = [anchor, ...variants]
  const fits = (form: string): boolean => fold(form).includes(wanted)
  return (text) => {
    const lower = text.toLowerCase()
    return (clues.some((clue) => lower.includes(clue)) || hasEscape(lower)) && fitsUnescaped(text, fits)
  }
}

/** Returns a predicate that checks whether lowercase text contains a JSON escape for any of the characters. */
function escapeTest(characters: string): (text: string) => boolean {
  const codes = new Set(Array.from(characters, (character) => character.charCodeAt(0).toString(16).padStart(4, '0')))
  const short = /["\\/]/.test(characters) ? String.raw`|["\\/]` : ''
  const escape = new RegExp(String.raw`\\(?:u(?:${[...codes].join('|')})${short})`, 'y')
  return (text) => {
    // `indexOf` finds the backslashes several times faster than the regular expression would.
    for (let at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', at + 1)) {
      escape.lastIndex = at
      if (escape.test(text)) return true
    }
    return false
  }
}
