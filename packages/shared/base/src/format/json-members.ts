/**
 * Returns the source text of each member of a JSON object. Unlike JSON.parse, this does not round numbers. The text
 * must be a valid JSON object. As in JSON.parse, the last duplicate name wins.
 */
export function membersOf(text: string): ReadonlyMap<string, string> {
  const members = new Map<string, string>()
  let at = text.indexOf('{') + 1
  for (;;) {
    const nameAt = text.indexOf('"', at)
    if (nameAt < 0 || text.slice(at, nameAt).includes('}')) return members
    const nameEnd = endOfString(text, nameAt)
    const valueAt = text.indexOf(':', nameEnd) + 1
    const valueEnd = endOfValue(text, valueAt)
    members.set(JSON.parse(text.slice(nameAt, nameEnd)) as string, text.slice(valueAt, valueEnd).trim())
    at = valueEnd + 1
    if (text[valueEnd] === '}') return members
  }
}

/** Returns the source text of each item in a JSON array. The array must be non-empty and already trimmed. */
export function itemsOf(text: string): string[] {
  const inner = text.slice(1, -1)
  const items: string[] = []
  for (let at = 0; at < inner.length; at += items.at(-1)!.length + 1) items.push(inner.slice(at, endOfValue(inner, at)))
  return items
}

/** Returns the index after the closing quote of the string at `start`. */
function endOfString(text: string, start: number): number {
  let at = start + 1
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at + 1
}

/** Returns the index of the comma or closing bracket that ends the value. */
function endOfValue(text: string, start: number): number {
  let depth = 0
  for (let at = start; at < text.length; at++) {
    const character = text[at]
    if (character === '"') at = endOfString(text, at) - 1
    else if (character === '{' || character === '[') depth++
    else if (depth === 0 && (character === ',' || character === '}')) return at
    else if (character === '}' || character === ']') depth--
  }
  return text.length
}
