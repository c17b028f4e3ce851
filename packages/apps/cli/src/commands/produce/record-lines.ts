import { itemsOf, membersOf } from '@gregor/base/format'
import { isUtf8 } from 'node:buffer'
import type { NewRecord } from '@gregor/protocol'
import { CommandError } from '../../errors.ts'
import { encodingAdvice, type InputForm } from './input-lines.ts'

export interface LineForm extends InputForm {
  readonly keySeparator?: string
  readonly key?: string
  readonly nullValue?: boolean
  readonly header?: readonly (readonly [string, string])[]
  /** Returns additional headers that depend on the time at which a line is read. */
  readonly headersAt?: (nowMs: number) => readonly (readonly [string, string])[]
  readonly skipEmptyLines?: boolean
  readonly schema?: string
  readonly keySchema?: string
}

/** The schema that a line specifies for its key or value. */
interface SchemaNote {
  /** Undefined if `base64` is JSON that carries its Kafka Connect schema. */
  readonly id?: number
  readonly message?: string
  /** The stored bytes, if encoding the JSON would not reproduce them. */
  readonly base64?: string
}

export interface LineRecord extends NewRecord {
  readonly partition: number | undefined
  /** The 1-based line number. */
  readonly line: number
  /** A key or value that has a schema contains JSON until it is encoded. */
  readonly keySchema?: SchemaNote | undefined
  readonly valueSchema?: SchemaNote | undefined
}

export function headersOf({ header = [], headersAt }: LineForm, nowMs: number): { key: string; value: Buffer }[] {
  return [...header, ...(headersAt?.(nowMs) ?? [])].map(([key, value]) => ({ key, value: Buffer.from(value) }))
}

/** Parses lines without re-encoding their bytes. An invalid line causes a CommandError with its 1-based line number. */
export class LineParser {
  readonly #form: LineForm
  readonly #remark: (text: string) => void
  readonly #separator: Buffer | undefined
  readonly #key: Buffer | null
  #headers: readonly { readonly key: string; readonly value: Buffer }[] = []
  #line = 0
  /** The line number of a blank line that was skipped. Blank lines are allowed only at the end of the input. */
  #blankLine: number | undefined

  /** Each kind of unusual line is reported once. */
  #hasReportedBlank = false
  #hasReportedBytes: boolean

  constructor(form: LineForm, remark: (text: string) => void = () => {}) {
    this.#form = form
    this.#remark = remark
    this.#hasReportedBytes = form.lines === 'json' || form.schema !== undefined
    this.#separator = form.keySeparator === undefined ? undefined : Buffer.from(form.keySeparator)
    this.#key = form.key === undefined ? null : Buffer.from(form.key)
  }

  recordsOf(lines: readonly Buffer[], nowMs: number): LineRecord[] {
    const { lines: form, schema, nullValue, skipEmptyLines } = this.#form
    // An empty line is not a JSON value.
    const skipsBlank = skipEmptyLines === true || form === 'json' || (schema !== undefined && nullValue !== true)
    this.#headers = headersOf(this.#form, nowMs)
    this.#reportBytes(lines)
    const records: LineRecord[] = []
    for (const line of lines) {
      this.#line++
      if (isBlank(line)) {
        if (skipsBlank) continue
        if (this.#separator === undefined) this.#reportBlank()
        else if (line.length === 0) {
          this.#blankLine ??= this.#line
          continue
        }
      }
      // An empty line in key-value input is probably a mistake.
      if (this.#blankLine !== undefined)
        throw this.#withoutSeparator(this.#blankLine, '; it is empty, so --skip-empty-lines would skip it')
      records.push(this.#form.lines === 'json' ? this.#jsonRecord(line, nowMs) : this.#textRecord(line, nowMs))
    }
    return records
  }

  #reportBlank(): void {
    if (this.#hasReportedBlank || this.#form.nullValue === true) return
    this.#hasReportedBlank = true
    this.#remark(`line ${this.#line} is empty, and is written as a record; --skip-empty-lines skips such lines`)
  }

  #reportBytes(lines: readonly Buffer[]): void {
    const at = this.#hasReportedBytes ? -1 : firstNotUtf8(lines)
    if (at < 0) return
    this.#hasReportedBytes = true
    this.#remark(
      `line ${this.#line + at + 1} is not UTF-8, and its bytes are written unchanged; ${encodingAdvice(lines[at]!)}`
    )
  }

  #textRecord(line: Buffer, nowMs: number): LineRecord {
    const separator = this.#separator
    const cut = separator === undefined ? -1 : line.indexOf(separator)
    if (separator !== undefined && cut < 0) throw this.#withoutSeparator(this.#line)
    const key = separator === undefined ? this.#key : line.subarray(0, cut)
    const bytes = separator === undefined ? line : line.subarray(cut + separator.length)
    const value = this.#form.nullValue === true && bytes.length === 0 ? null : bytes
    return { key, value, headers: this.#headers, timestamp: nowMs, partition: undefined, line: this.#line }
  }

  #withoutSeparator(line: number, advice = ''): CommandError {
    return new CommandError(
      `line ${line} has no ${JSON.stringify(this.#form.keySeparator)} between key and value${advice}`
    )
  }

  #jsonRecord(line: Buffer, nowMs: number): LineRecord {
    if (!isUtf8(line))
      throw new CommandError(`line ${this.#line} is not UTF-8; ${encodingAdvice(line)}. Write bytes as {"base64": …}`)
    // Concatenated files have a byte-order mark at the start of each file.
    const text = line.toString('utf8').replace(/^\ufeff/, '')
    const { key, value, headers, partition, timestamp, keySchema, valueSchema } = parseObject(text, this.#line)
    const wrong = (field: string, expected: string): CommandError =>
      new CommandError(`line ${this.#line}: ${field} must be ${expected}`)
    if (partition !== undefined && !isCount(partition)) throw wrong('partition', 'a non-negative integer')
    if (timestamp !== undefined && !isCount(timestamp)) throw wrong('timestamp', 'milliseconds since 1970')
    if (!isNote(keySchema)) throw wrong('keySchema', 'an object with an "id"')
    if (!isNote(valueSchema)) throw wrong('valueSchema', 'an object with an "id"')
    const own =
      headers === undefined || headers === null ? [] : headerPairs(headers, () => membersOf(text).get('headers')!)
    if (own === undefined) throw wrong('headers', 'an object, or a list of {"key", "value"}')
    const checked = (field: string, bytes: Buffer | null | undefined): Buffer | null => {
      if (bytes === undefined) throw wrong(field, 'valid Unicode, or {"base64": …} with valid base64')
      return bytes
    }
    const member = (field: string, parsed: unknown, note: SchemaNote | undefined, option: string | undefined) => {
      const asWritten = (): string => membersOf(text).get(field)!
      // Null is a tombstone, unless the line specifies a schema.
      const isJson = note === undefined ? option !== undefined && parsed != null : parsed !== undefined
      return isJson ? Buffer.from(asWritten()) : bytesOf(parsed, asWritten)
    }
    return {
      key: checked('key', member('key', key, keySchema, this.#form.keySchema)) ?? this.#key,
      value: checked('value', member('value', value, valueSchema, this.#form.schema)),
      headers: [
        ...this.#headers,
        ...own.map((header) => ({ key: header.key, value: checked(`header ${header.key}`, header.value) }))
      ],
      timestamp: timestamp ?? nowMs,
      partition,
      line: this.#line,
      keySchema,
      valueSchema
    }
  }
}

/** Most lines start with a non-whitespace character, so this check rarely looks at more than one byte. */
const isBlank = (line: Buffer): boolean =>
  line.length === 0 || (line[0]! <= 0x20 && line.every((byte) => byte === 0x20 || byte === 0x09 || byte === 0x0d))

/** The lines after the first one are usually adjacent parts of one buffer, which can be checked in a single call. */
function firstNotUtf8(lines: readonly Buffer[]): number {
  const [first, second] = lines
  const last = lines.at(-1)
  if (second !== undefined && second.buffer === last!.buffer && second.byteOffset <= last!.byteOffset) {
    const rest = new Uint8Array(second.buffer, second.byteOffset, last!.byteOffset + last!.length - second.byteOffset)
    if (isUtf8(first!) && isUtf8(rest)) return -1
  }
  return lines.findIndex((line) => !isUtf8(line))
}

function isNote(note: unknown): note is SchemaNote | undefined {
  const { id, message = '', base64 = '' } = (note ?? {}) as Readonly<Record<string, unknown>>
  const hasSchema = id === undefined ? base64 !== '' : isCount(id)
  return note === undefined || (hasSchema && typeof message === 'string' && typeof base64 === 'string')
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0

/** The fields that `gregor consume --json` prints. `topic` and `offset` are accepted but ignored. */
const fields = new Set([
  'key',
  'value',
  'headers',
  'partition',
  'timestamp',
  'keySchema',
  'valueSchema',
  'topic',
  'offset'
])

const notJson: readonly (readonly [RegExp, string])[] = [
  [/^\[\s*(?:$|\{)/, "the input is a JSON array; `jq -c '.[]'` prints one item per line"],
  [/^\{$/, 'the document continues on the next line; `jq -c .` prints one document per line'],
  [/^```/, 'it is a Markdown code fence; remove the line'],
  [/^(?:#|\/\/)/, 'it is a comment; remove the line'],
  [/,\s*\}*$/, 'it has a comma after its last item']
]

/** Recognizes common reasons why a line is not JSON. */
export const whyNotJson = (text: string): string | undefined => notJson.find(([form]) => form.test(text.trim()))?.[1]

function parseObject(text: string, line: number): Record<string, unknown> {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch (cause) {
    throw new CommandError(
      `line ${line} is not JSON (each line must be one document): ${whyNotJson(text) ?? (cause as Error).message}`,
      { cause }
    )
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw new CommandError(
      `line ${line} is not a JSON object with "key" and "value"${Array.isArray(parsed) ? `: ${whyNotJson('[')}` : ''}`
    )
  const unknown = Object.keys(parsed).find((name) => !fields.has(name))
  if (unknown !== undefined)
    throw new CommandError(
      `line ${line} has an unknown field ${JSON.stringify(unknown)} (allowed: key, value, headers, partition, timestamp); without --lines json each line is written as a value`
    )
  return parsed as Record<string, unknown>
}

/**
 * Converts a value to bytes. Strings are encoded as UTF-8, `{"base64": …}` is decoded, and other values keep their JSON
 * source text. Returns undefined if `Buffer.from` would replace or drop characters.
 */
function bytesOf(value: unknown, asWritten: () => string): Buffer | null | undefined {
  if (value === undefined || value === null) return null
  if (typeof value === 'string') return /\p{Surrogate}/u.test(value) ? undefined : Buffer.from(value)
  const { base64 } = value as { readonly base64?: unknown }
  if (typeof base64 !== 'string' || Object.keys(value).length > 1) return Buffer.from(asWritten())
  const digits = base64.replaceAll(/\s/g, '').replace(/={1,2}$/, '')
  return /^[\w+/-]*$/.test(digits) && digits.length % 4 !== 1 ? Buffer.from(digits, 'base64') : undefined
}

function headerPairs(
  headers: unknown,
  asWritten: () => string
): { key: string; value: Buffer | null | undefined }[] | undefined {
  if (typeof headers !== 'object' || headers === null) return undefined
  if (!Array.isArray(headers)) {
    const written = membersOf(asWritten())
    return Object.entries(headers).map(([key, value]) => ({ key, value: bytesOf(value, () => written.get(key)!) }))
  }
  const list = headers as readonly unknown[]
  let items: readonly string[] | undefined
  const pairs = list.flatMap((header, index) => {
    const { key, value } = (header ?? {}) as { readonly key?: unknown; readonly value?: unknown }
    const written = () => membersOf((items ??= itemsOf(asWritten()))[index]!).get('value')!
    return typeof key === 'string' ? [{ key, value: bytesOf(value, written) }] : []
  })
  return pairs.length === list.length ? pairs : undefined
}
