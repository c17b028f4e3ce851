export interface Property {
  readonly key: string
  readonly value: string
  /** The 1-based line on which the entry starts, or undefined if it does not come from a file. */
  readonly line: number | undefined
}

/**
 * Parses Java's properties format: `#` and `!` comments; `=`, `:` or whitespace between key and value; line
 * continuation with a trailing backslash; and the escapes \t
 * \r \f \uXXXX. Duplicate keys are kept, in order.
 */
export function parseProperties(text: string): Property[] {
  return logicalLines(text).flatMap(({ content, line }) => {
    const end = keyEnd(content)
    const value = content.slice(end).replace(/^[ \t\f]*[=:]?[ \t\f]*/, '')
    return [{ key: unescape(content.slice(0, end)), value: unescape(value), line }]
  })
}

function logicalLines(text: string): { content: string; line: number }[] {
  const found: { content: string; line: number }[] = []
  let open: { content: string; line: number } | undefined
  for (const [index, raw] of text.split(/\r\n|\r|\n/).entries()) {
    const trimmed = raw.replace(/^[ \t\f]+/, '')
    if (open === undefined && (trimmed === '' || /^[#!]/.test(trimmed))) continue
    const current: { content: string; line: number } = open ?? { content: '', line: index + 1 }
    const continues = /\\*$/.exec(trimmed)![0].length % 2 === 1
    current.content += continues ? trimmed.slice(0, -1) : trimmed
    if (continues) open = current
    else {
      found.push(current)
      open = undefined
    }
  }
  if (open !== undefined) found.push(open)
  return found
}

/** Returns the index of the first unescaped separator: '=', ':' or whitespace. */
function keyEnd(content: string): number {
  for (let at = 0; at < content.length; at++) {
    if (content[at] === '\\') at++
    else if ('=: \t\f'.includes(content[at]!)) return at
  }
  return content.length
}

const escapes = new Map([
  ['t', '\t'],
  ['n', '\n'],
  ['r', '\r'],
  ['f', '\f']
])

function unescape(text: string): string {
  return text.replaceAll(/\\(?:u([0-9a-fA-F]{4})|(.))/g, (_, code: string | undefined, char: string) =>
    code === undefined ? (escapes.get(char) ?? char) : String.fromCodePoint(Number.parseInt(code, 16))
  )
}
