/** Characters that show nothing or change how their neighbours look. Joiners stay: emoji and Persian need them. */
const hidden = /((?![\u200C\u200D])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}])/gu

/** `␀` for a control character of ASCII, `⟨U+202E⟩` for any other. */
function signOf(character: string): string {
  const code = character.codePointAt(0) ?? 0
  if (code < 0x20) return String.fromCodePoint(0x2400 + code)
  return `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`
}

/** The text with a sign in place of each hidden character. `keepLines` spares line feeds and tabs. */
export function visible(text: string, { keepLines = false } = {}): string {
  return text.replaceAll(hidden, (found) => (keepLines && '\n\t'.includes(found) ? found : signOf(found)))
}
