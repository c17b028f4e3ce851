/**
 * The members of a JSON object as they are written, by name: numbers keep all their digits, which JSON.parse would round.
 * Expects text that JSON.parse accepts as an object. When a name occurs several times, the last one counts, as in JSON.parse.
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

/** The items of a JSON array as they are written. Expects an array that is not empty, and no white space around it. */
export function itemsOf(text: string): string[] {
  const inner = text.slice(1, -1)
  const items: string[] = []
  for (let at = 0; at < inner.length; at += items.at(-1)!.length + 1) items.push(inner.slice(at, endOfValue(inner, at)))
  return items
}

/** The position after the closing quote of the string that begins at `start`. */
function endOfString(text: string, start: number): number {
  let at = start + 1
  while (text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at + 1
}

/** The position of the comma or brace that ends a value. */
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
