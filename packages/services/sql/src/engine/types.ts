import { quoteName } from './quote.ts'

export interface Member {
  /** Empty in an unnamed struct, such as the result of `row(1, 2)`. */
  readonly name: string
  readonly type: SqlType
}

/** The structure of a DuckDB type. A `scalar` is any type without nested columns, such as `DECIMAL(9,2)`. */
export type SqlType =
  | { readonly kind: 'scalar'; readonly name: string }
  | { readonly kind: 'list'; readonly element: SqlType }
  | { readonly kind: 'map'; readonly key: SqlType; readonly value: SqlType }
  | { readonly kind: 'struct'; readonly members: readonly Member[] }

export const scalar = (name: string): SqlType => ({ kind: 'scalar', name })

export function typeText(type: SqlType): string {
  if (type.kind === 'scalar') return type.name
  if (type.kind === 'list') return `${typeText(type.element)}[]`
  if (type.kind === 'map') return `MAP(${typeText(type.key)}, ${typeText(type.value)})`
  return `STRUCT(${type.members.map(({ name, type }) => `${quoteName(name)} ${typeText(type)}`).join(', ')})`
}

/** Whether the values contain a scalar type whose name passes the test. */
export function contains(type: SqlType, test: (name: string) => boolean): boolean {
  if (type.kind === 'scalar') return test(type.name)
  if (type.kind === 'struct') return type.members.some((member) => contains(member.type, test))
  return contains(type.kind === 'list' ? type.element : type.value, test)
}

/** Lists the scalar types within a type, including those of map keys. */
export function scalarsOf(type: SqlType): string[] {
  if (type.kind === 'scalar') return [type.name]
  if (type.kind === 'struct') return type.members.flatMap((member) => scalarsOf(member.type))
  return type.kind === 'list' ? scalarsOf(type.element) : [...scalarsOf(type.key), ...scalarsOf(type.value)]
}

/** Parses a type as DuckDB or `typeText` prints it. Fixed-size arrays are treated as lists. */
export function parseType(text: string): SqlType {
  const element = /^(.*)\[\d*\]$/s.exec(text)?.[1]
  if (element !== undefined) return { kind: 'list', element: parseType(element) }
  const [, name, inner] = /^(MAP|STRUCT|TUPLE)\((.*)\)$/s.exec(text) ?? []
  if (inner === undefined) return scalar(text)
  const parts = splitArguments(inner)
  if (name === 'MAP') return { kind: 'map', key: parseType(parts[0]!), value: parseType(parts[1]!) }
  if (name === 'TUPLE') return { kind: 'struct', members: parts.map((part) => ({ name: '', type: parseType(part) })) }
  return { kind: 'struct', members: parts.map(parseMember) }
}

function parseMember(text: string): Member {
  const [, quoted, plain, type] = /^(?:"((?:[^"]|"")*)"|([^\s(]+)) (.*)$/s.exec(text) ?? []
  if (type === undefined) return { name: '', type: parseType(text) }
  return { name: plain ?? quoted!.replaceAll('""', '"'), type: parseType(type) }
}

function splitArguments(text: string): string[] {
  const parts: string[] = []
  let depth = 0
  let start = 0
  for (const { 0: token, index } of text.matchAll(/"[^"]*"|'[^']*'|[(),]/g)) {
    if (token === '(') depth++
    else if (token === ')') depth--
    else if (token === ',' && depth === 0) {
      parts.push(text.slice(start, index).trim())
      start = index + 1
    }
  }
  return text === '' ? [] : [...parts, text.slice(start).trim()]
}
