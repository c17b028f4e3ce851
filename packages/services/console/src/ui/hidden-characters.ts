/** Matches characters that are invisible or affect adjacent text. Excludes the joiners used in emoji and Persian. */
const hidden = /((?![\u200C\u200D])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}])/gu

/** Returns a symbol such as `␀` for an ASCII control character, and otherwise a code such as `⟨U+202E⟩`. */
function signOf(character: string): string {
  const code = character.codePointAt(0) ?? 0
  if (code < 0x20) return String.fromCodePoint(0x2400 + code)
  return `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`
}

/** Replaces each hidden character with a visible symbol. `keepLines` preserves line feeds and tabs. */
export function visible(text: string, { keepLines = false } = {}): string {
  return text.replaceAll(hidden, (found) => (keepLines && '\n\t'.includes(found) ? found : signOf(found)))
}
