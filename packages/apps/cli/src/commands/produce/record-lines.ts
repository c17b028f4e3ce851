import { isUtf8 } from 'node:buffer'
import type { NewRecord } from '@gregor/protocol'
import { CommandError } from '../../errors.ts'
import { itemsOf, membersOf } from './json-members.ts'

export interface LineForm {
  readonly keySeparator?: string
  readonly key?: string
  readonly nullValue?: boolean
  readonly header?: readonly (readonly [string, string])[]
  /** Returns additional headers that depend on the time at which a line is read. */
  readonly headersAt?: (nowMs: number) => readonly (readonly [string, string])[]
  readonly lines: 'text' | 'json'
}

export interface LineRecord extends NewRecord {
  readonly partition: number | undefined
}

/** Parses lines without re-encoding their bytes. An invalid line causes a CommandError with its 1-based line number. */
export class LineParser {
  readonly #form: LineForm
  readonly #separator: Buffer | undefined
  readonly #key: Buffer | null
  #headers: readonly { readonly key: string; readonly value: Buffer }[] = []
  #line = 0
  /** The line number of a blank line that was skipped. Blank lines are allowed only at the end of the input. */
  #blankLine: number | undefined

  constructor(form: LineForm) {
    this.#form = form
    this.#separator = form.keySeparator === undefined ? undefined : Buffer.from(form.keySeparator)
    this.#key = form.key === undefined ? null : Buffer.from(form.key)
  }

  recordsOf(lines: readonly Buffer[], nowMs: number): LineRecord[] {
    const { header = [], headersAt } = this.#form
    const pairs = [...header, ...(headersAt?.(nowMs) ?? [])]
    this.#headers = pairs.map(([key, value]) => ({ key, value: Buffer.from(value) }))
    const records: LineRecord[] = []
    for (const line of lines) {
      this.#line++
      if (line.length === 0 && (this.#form.lines === 'json' || this.#separator !== undefined)) {
        this.#blankLine ??= this.#line
        continue
      }
      if (this.#blankLine !== undefined) this.#rejectBlank(this.#blankLine)
      records.push(this.#form.lines === 'json' ? this.#jsonRecord(line, nowMs) : this.#textRecord(line, nowMs))
    }
    return records
  }

  /** Empty lines are ignored in JSON input, but are probably a mistake in key-value input. */
  #rejectBlank(line: number): void {
    if (this.#separator !== undefined && this.#form.lines === 'text') throw this.#withoutSeparator(line)
    this.#blankLine = undefined
  }

  #textRecord(line: Buffer, nowMs: number): LineRecord {
    const separator = this.#separator
    const cut = separator === undefined ? -1 : line.indexOf(separator)
    if (separator !== undefined && cut < 0) throw this.#withoutSeparator(this.#line)
    const key = separator === undefined ? this.#key : line.subarray(0, cut)
    const bytes = separator === undefined ? line : line.subarray(cut + separator.length)
    const value = this.#form.nullValue === true && bytes.length === 0 ? null : bytes
    return { key, value, headers: this.#headers, timestamp: nowMs, partition: undefined }
  }

  #withoutSeparator(line: number): CommandError {
    return new CommandError(`line ${line} has no ${JSON.stringify(this.#form.keySeparator)} between key and value`)
  }

  #jsonRecord(line: Buffer, nowMs: number): LineRecord {
    if (!isUtf8(line))
      throw new CommandError(`line ${this.#line} is not UTF-8; convert the input, or write bytes as {"base64": …}`)
    const text = line.toString('utf8')
    const { key, value, headers, partition, timestamp } = parseObject(text, this.#line)
    const wrong = (field: string, expected: string): CommandError =>
      new CommandError(`line ${this.#line}: ${field} must be ${expected}`)
    if (partition !== undefined && !isCount(partition)) throw wrong('partition', 'a non-negative integer')
    if (timestamp !== undefined && !isCount(timestamp)) throw wrong('timestamp', 'milliseconds since 1970')
    const own =
      headers === undefined || headers === null ? [] : headerPairs(headers, () => membersOf(text).get('headers')!)
    if (own === undefined) throw wrong('headers', 'an object, or a list of {"key", "value"}')
    const checked = (field: string, bytes: Buffer | null | undefined): Buffer | null => {
      if (bytes === undefined) throw wrong(field, 'valid Unicode, or {"base64": …} with valid base64')
      return bytes
    }
    const member = (field: string, parsed: unknown) => bytesOf(parsed, () => membersOf(text).get(field)!)
    return {
      key: checked('key', member('key', key)) ?? this.#key,
      value: checked('value', member('value', value)),
      headers: [
        ...this.#headers,
        ...own.map((header) => ({ key: header.key, value: checked(`header ${header.key}`, header.value) }))
      ],
      timestamp: timestamp ?? nowMs,
      partition
    }
  }
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0

/** The fields that `gregor consume --json` prints. `topic` and `offset` are accepted but ignored. */
const fields = new Set(['key', 'value', 'headers', 'partition', 'timestamp', 'topic', 'offset'])

function parseObject(text: string, line: number): Record<string, unknown> {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch (cause) {
    throw new CommandError(`line ${line} is not JSON (each line must be one document): ${(cause as Error).message}`, {
      cause
    })
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw new CommandError(`line ${line} is not a JSON object with "key" and "value"`)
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
