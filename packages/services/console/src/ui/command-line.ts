type Word = string | number | false | undefined

/** Quotes names, so that a malicious name cannot run code in the shell. Omits words that are false or undefined. */
export function commandLine(...words: readonly Word[]): string {
  return words.flatMap((word) => (word === false || word === undefined ? [] : quoted(String(word)))).join(' ')
}

/** Builds a `gregor` command line. */
export const gregor = (...words: readonly Word[]): string => commandLine('gregor', ...words)

function quoted(word: string): string {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word
  if (!/\p{C}/u.test(word)) return `'${word.replaceAll("'", String.raw`'\''`)}'`
  // Escape control characters, because the terminal interprets them before the shell processes any quotes.
  return `$'${word.replaceAll(/[\p{C}'\\]/gu, escapedBytes)}'`
}

function escapedBytes(character: string): string {
  return Array.from(new TextEncoder().encode(character), (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')
}
