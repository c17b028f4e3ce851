import { compilePattern, err, ok, type Result } from '@gregor/base'
import type { KafkaRecord } from '@gregor/protocol'
import { isJsonArray, isJsonObject, type Json, parseJson, printJson } from '@gregor/schemas'
import { type Decode, type Decoded, decodePlain } from './decode.ts'

export const filterScopes = ['all', 'key', 'value', 'headers'] as const

export interface Filter {
  /** Case-insensitive text, `"text"`, `field.path = value` or `/pattern/`. An empty string matches everything. */
  readonly search: string
  readonly scope: (typeof filterScopes)[number]
  readonly key?: string | undefined
}

export type Matches = (record: KafkaRecord) => boolean

interface Test {
  readonly datum: (datum: Decoded) => boolean
  readonly header: (key: string, value: Decoded) => boolean
}

/** Filters never execute code, and patterns run in linear time. */
export function compileFilter({ search, scope, key }: Filter, decode: Decode): Result<Matches, string> {
  const hasKey: Matches = (record) => key === undefined || isText(decode(record, 'key'), key)
  if (search.trim() === '') return ok(hasKey)
  const test = testOf(search.trim())
  if (typeof test === 'string')
    return err(`The pattern is invalid: ${test}. Put it in quotes to search for the literal text.`)
  const places: Record<Exclude<Filter['scope'], 'all'>, Matches> = {
    key: (record) => test.datum(decode(record, 'key')),
    value: (record) => test.datum(decode(record, 'value')),
    headers: ({ headers }) => headers.some((header) => test.header(header.key, decodePlain(header.value)))
  }
  const searched = scope === 'all' ? Object.values(places) : [places[scope]]
  return ok((record) => hasKey(record) && searched.some((matches) => matches(record)))
}

function testOf(search: string): Test | string {
  const [, path, value] = /^([^\s"=/]+) += +(.+)$/.exec(search) ?? []
  if (path !== undefined && value !== undefined) return fieldTest(path, value)
  const [, source, flags] = /^\/(.+)\/(i?)$/.exec(search) ?? []
  if (source === undefined) return textTest(unquoted(search))
  // Compile the pattern on its own first, so that an error quotes only what the user typed.
  const alone = compilePattern(source)
  const pattern = typeof alone === 'string' ? alone : compilePattern(`(?s${flags}).*(?:${source}).*`)
  return typeof pattern === 'string' ? pattern : testBy(pattern)
}

const unquoted = (text: string): string => /^"(.*)"$/.exec(text)?.[1] ?? text

/** Binary data is searched as UTF-8, to find any text that it contains. */
const textOf = ({ format, data, text }: Decoded): string => (format === 'hex' ? data.toString() : text)

/** A string that was decoded with a schema is represented as JSON, so its text includes the surrounding quotes. */
function isText(datum: Decoded, text: string): boolean {
  if (datum.format === 'null') return false
  return textOf(datum) === text || (datum.schemaId !== undefined && datum.text === JSON.stringify(text))
}

function testBy(fits: (text: string) => boolean, bytes?: Buffer): Test {
  const hasBytes = ({ format, data }: Decoded): boolean =>
    format === 'hex' && bytes !== undefined && data.includes(bytes)
  const datum = (decoded: Decoded): boolean => decoded.format !== 'null' && (hasBytes(decoded) || fits(textOf(decoded)))
  return { datum, header: (key, value) => fits(key) || datum(value) }
}

function textTest(search: string): Test {
  const wanted = search.toLowerCase()
  const bytes = /^(?:[\da-f]{2} ?)+$/.test(wanted) ? Buffer.from(wanted.replaceAll(' ', ''), 'hex') : undefined
  return testBy((text) => text.toLowerCase().includes(wanted), bytes)
}

/** Numbers are compared by their digits. An unquoted value in the filter also matches a JSON string. */
function fieldTest(path: string, value: string): Test {
  const names = path.replaceAll(/\[(\d+)\]/g, '.$1').replace(/^\$?\./, '')
  const wanted = unquoted(value)
  const fits = (json: Json): boolean => (typeof json === 'string' ? json === wanted : printJson(json) === value)
  const isScalar = !/^[[{]/.test(value)
  return {
    header: (key, datum) => key === path && isText(datum, wanted),
    datum({ text }) {
      // Most records can be ruled out without being parsed. The exception is a record with an escape sequence, which
      // could hide the value.
      if (isScalar && !text.includes(wanted) && !text.includes('\\')) return false
      const parsed = parseJson(text)
      return parsed.ok && hasField(parsed.value, names.split('.'), fits)
    }
  }
}

/** If the path has no array index, any item of an array can match. A field name can itself contain dots. */
function hasField(json: Json | undefined, path: readonly string[], fits: (json: Json) => boolean): boolean {
  if (json === undefined) return false
  if (path.length === 0 && fits(json)) return true
  if (isJsonObject(json)) {
    return path.some((_, last) => hasField(json.get(path.slice(0, last + 1).join('.')), path.slice(last + 1), fits))
  }
  if (!isJsonArray(json)) return false
  if (/^\d+$/.test(path[0] ?? '')) return hasField(json[Number(path[0])], path.slice(1), fits)
  return json.some((item) => hasField(item, path, fits))
}
