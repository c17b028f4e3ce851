import { isJsonArray, isJsonObject, type Json, parseJson, printJson } from '@gregor/data'

const LINE_LENGTH_MAX = 80
/** A schema above this length is shown exactly as stored, because indenting it would block the broker. */
const LENGTH_MAX = 128 << 10
const DEPTH_MAX = 64

/** Formats a schema as JSON with one line per record field. This is the usual style, and it keeps diffs short. */
export function indented(text: string): string {
  const parsed = text.length > LENGTH_MAX ? undefined : parseJson(text, DEPTH_MAX)
  return parsed?.ok === true ? layOut(parsed.value, '', true) : text
}

function layOut(json: Json, indent: string, isOpen: boolean): string {
  const inner = `${indent}  `
  if (isJsonArray(json)) {
    const items = json.map((item) => layOut(item, inner, false))
    return enclosed('[]', items, indent, isOpen)
  }
  if (!isJsonObject(json)) return printJson(json)
  const members = Array.from(
    json,
    ([key, value]) => `${JSON.stringify(key)}: ${layOut(value, inner, key === 'fields' || key === 'properties')}`
  )
  return enclosed('{}', members, indent, isOpen)
}

function enclosed(brackets: '[]' | '{}', items: readonly string[], indent: string, isOpen: boolean): string {
  if (items.length === 0) return brackets
  const length = items.reduce((sum, item) => sum + item.length + 2, indent.length)
  if (isOpen || length > LINE_LENGTH_MAX || items.some((item) => item.includes('\n')))
    return `${brackets[0]}\n${indent}  ${items.join(`,\n${indent}  `)}\n${indent}${brackets[1]}`
  return brackets === '[]' ? `[${items.join(', ')}]` : `{ ${items.join(', ')} }`
}
