import { isJsonArray, isJsonObject, type Json, parseJson } from '@gregor/data'
import type { FieldPath } from './condition.ts'
import { fold, unescapeJson } from './text.ts'

/** Parses text that is a JSON object, array or string. */
export function documentOf(text: string): Json | undefined {
  // `trim` also removes a byte order mark.
  const trimmed = text.trim()
  const parsed = ['{}', '[]', '""'].includes(`${trimmed[0]}${trimmed.at(-1)}`) ? parseJson(trimmed) : undefined
  return parsed?.ok ? parsed.value : undefined
}

const pair = /(?<![\p{L}\d_.-])([\p{L}_][\p{L}\d_.-]{0,99})["']? ?[=:] ?(?:"([^"]*)"|'([^']*)'|([^\s,;&"'[\]{}()]+))/gu

/** Reads the `name=value` and `"name": value` pairs of text that is not JSON, such as a log line. */
export function pairsOf(text: string): Json {
  const pairs = new Map<string, Json[]>()
  for (const [, name, double, single, bare] of text.matchAll(pair)) {
    if (!pairs.has(name!)) pairs.set(name!, [])
    pairs.get(name!)!.push(unescapeJson(double ?? single ?? bare!))
  }
  return pairs
}

/** Returns the values of a field. If a value is an array, its items are included too. `names` must be folded. */
export function valuesAt(json: Json, names: readonly string[], depth: FieldPath['depth']): Json[] {
  const values: Json[] = []
  collect(json, names, values)
  if (depth === 'top' || (depth === 'nearest' && values.length > 0)) return values
  visitMembers(json, (member) => collect(member, names, values))
  return values
}

/** If the path has no array index, any item of an array can match. A field name can itself contain dots. */
function collect(json: Json, names: readonly string[], values: Json[]): void {
  const [first] = names
  if (first === undefined) values.push(json)
  if (isJsonArray(json)) {
    if (!/^\d+$/.test(first ?? '')) for (const item of json) collect(item, names, values)
    else if (Number(first) < json.length) collect(json[Number(first)]!, names.slice(1), values)
  } else if (first !== undefined && isJsonObject(json)) {
    for (const [name, member] of json) {
      const folded = fold(name)
      if (!folded.startsWith(first)) continue
      const last = names.findIndex((_, index) => names.slice(0, index + 1).join('.') === folded)
      if (last >= 0) collect(member, names.slice(last + 1), values)
    }
  } else if (first !== undefined && typeof json === 'string' && /^[[{]/.test(json)) {
    collect(documentOf(json) ?? null, names, values)
  }
}

function visitMembers(json: Json, visit: (member: Json) => void): void {
  if (isJsonArray(json)) for (const item of json) visitMembers(item, visit)
  if (!isJsonObject(json)) return
  for (const member of json.values()) {
    visit(member)
    visitMembers(member, visit)
  }
}
