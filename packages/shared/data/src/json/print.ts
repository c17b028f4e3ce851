import { isJsonArray, isJsonObject, type Json, JsonNumber } from './value.ts'

const EXCERPT_LENGTH = 60

export function printJson(json: Json, indent = 0): string {
  return print(json, ' '.repeat(indent), indent > 0 ? '\n' : '')
}

export function excerpt(json: Json): string {
  const text = printJson(json)
  return text.length > EXCERPT_LENGTH ? `${text.slice(0, EXCERPT_LENGTH)}…` : text
}

function print(json: Json, indent: string, newline: string): string {
  if (json instanceof JsonNumber) return json.text
  if (!isJsonArray(json) && !isJsonObject(json)) return JSON.stringify(json)
  const inner = newline + indent
  const colon = indent === '' ? ':' : ': '
  const parts = isJsonArray(json)
    ? json.map((item) => print(item, indent, inner))
    : [...json].map(([key, value]) => JSON.stringify(key) + colon + print(value, indent, inner))
  const body = parts.length === 0 ? '' : inner + parts.join(`,${inner}`) + newline
  return isJsonArray(json) ? `[${body}]` : `{${body}}`
}
