import { isUtf8 } from 'node:buffer'
import { LruMap } from '@gregor/base'
import { limitedJsonOf } from '../json/form.ts'
import { parseJson } from '../json/parse.ts'
import { printJson } from '../json/print.ts'
import { isJsonObject, type Json, type JsonObject } from '../json/value.ts'
import { bufferOf } from '../types/access.ts'
import { FREE_VALUES_MAX, RecordError, type Schema, type TypedValue, type Value } from '../types/schema.ts'
import { type JsonReader, jsonReaders, parseWithLongIntegers, RoundedNumber, withExactNumbers } from './payload.ts'
import { parseSchema } from './schema.ts'

const ENVELOPE_START = Buffer.from('{"schema":')
const PAYLOAD_START = Buffer.from(',"payload":')
const PAYLOAD_NAME = Buffer.from('"payload"')
const OPENING_BRACE = 0x7b
const CLOSING_BRACE = 0x7d
const CACHED_MAX = 1000

interface KnownSchema {
  readonly schema: Schema
  readonly text: string
  readonly read: JsonReader
  /** The bytes that come before the payload if the envelope was written by a JsonConverter. */
  readonly prefix: Buffer
  /** Set after the first number that `JSON.parse` could not read exactly. */
  hasLongNumbers: boolean
}

interface Envelope extends TypedValue {
  /** The JSON of the member `schema`. */
  readonly schemaText: string
}

interface EnvelopeOptions {
  /** By default, a column that was set to NULL is not read as its default value. */
  readonly replacesNull?: boolean
  /** If set, every value may be null, and a value that does not fit is reported and read as null. */
  readonly onMismatch?: (path: readonly string[], json: string) => void
}

const startsWith = (bytes: Buffer, prefix: Buffer): boolean =>
  bytes.length > prefix.length && prefix.compare(bytes, 0, prefix.length) === 0

const isEnvelope = (json: Json): json is JsonObject =>
  isJsonObject(json) && json.size === 2 && json.has('schema') && json.has('payload')

/**
 * An application's own object may also have the members `schema` and `payload`, but its `schema` is unlikely to look
 * like a Kafka Connect schema.
 */
const looksLikeSchema = (json: Json | undefined): boolean =>
  json === null ||
  (isJsonObject(json) &&
    typeof json.get('type') === 'string' &&
    (json.has('optional') || json.get('type') === 'struct'))

const parsed = (bytes: Buffer) => (isUtf8(bytes) ? parseJson(bytes.toString().replace(/^\uFEFF/, '')) : undefined)

export function parseBytes(bytes: Buffer): Json {
  const json = parsed(bytes)
  if (json?.ok) return json.value
  const advice =
    bytes[0] === 0 ? ' It seems to use the schema registry. Choose the converter that matches its format.' : ''
  throw new RecordError(`The data is not JSON: ${json?.error ?? 'it is not valid UTF-8'}.${advice}`)
}

/** Reads the JSON of Kafka Connect's converter, an object with `schema` and `payload`. Each schema is parsed once. */
export class EnvelopeReader {
  readonly #readerOf: (schema: Schema) => JsonReader
  readonly #byText = new LruMap<KnownSchema>(CACHED_MAX)
  #latest: KnownSchema | undefined
  #freeValues = 0

  constructor({ replacesNull = false, onMismatch }: EnvelopeOptions = {}) {
    const report = (schema: Schema, json: string): void => {
      const path = this.#latest && pathTo(schema, this.#latest.schema)
      if (path !== undefined) onMismatch!(path, json)
    }
    const onFree = (values: number): void => {
      if ((this.#freeValues += values) > FREE_VALUES_MAX)
        throw new RecordError('The data is too large once absent fields and decimal places are filled in.')
    }
    this.#readerOf = jsonReaders({ replacesNull, onMismatch: onMismatch && report, onFree })
  }

  /** Returns undefined for any other data. Throws a RecordError if the schema is invalid or the payload does not fit. */
  read(bytes: Buffer): Envelope | undefined {
    const repeated = this.#readRepeated(bytes)
    if (repeated !== undefined || !bytes.includes(PAYLOAD_NAME)) return repeated
    const json = parsed(bytes)
    const isConnect = json?.ok && isEnvelope(json.value) && looksLikeSchema(json.value.get('schema'))
    return isConnect ? this.readParsed(json.value) : undefined
  }

  /** Unlike `read`, this takes every object with the two members for an envelope. */
  readParsed(json: Json): Envelope | undefined {
    if (!isEnvelope(json)) return undefined
    const [schemaJson, payload] = [json.get('schema')!, json.get('payload')!]
    if (schemaJson === null) return { schema: null, value: payload, schemaText: 'null' }
    const { schema, text, read } = (this.#latest = this.compile(schemaJson))
    return { schema, value: read(withExactNumbers(payload)), schemaText: text }
  }

  compile(schemaJson: Json): KnownSchema {
    // The strings in `schemaJson` are slices of the record's text. Copy them, so that the cache does not retain the
    // whole record.
    const schemaBytes = Buffer.from(printJson(schemaJson))
    const text = schemaBytes.toString()
    let known = this.#byText.get(text)
    if (known === undefined) {
      this.#freeValues = 0
      const schema = parseSchema(parseBytes(schemaBytes), this.#readerOf)
      const prefix = Buffer.concat([ENVELOPE_START, schemaBytes, PAYLOAD_START])
      const readPayload = this.#readerOf(schema)
      const read: JsonReader = (json) => {
        this.#freeValues = 0
        return readPayload(json)
      }
      known = { schema, text, read, prefix, hasLongNumbers: false }
    }
    this.#byText.set(text, known)
    return known
  }

  /** Reads an envelope without parsing its schema. Returns undefined if the bytes do not begin with a known schema. */
  #readRepeated(bytes: Buffer): Envelope | undefined {
    let known = this.#latest
    if (known === undefined || !startsWith(bytes, known.prefix)) {
      const end = startsWith(bytes, ENVELOPE_START) ? bytes.indexOf(PAYLOAD_START) : -1
      known = end < 0 ? undefined : this.#byText.get(bytes.toString('utf8', ENVELOPE_START.length, end))
      if (known === undefined) return undefined
      this.#latest = known
    }
    if (bytes.at(-1) !== CLOSING_BRACE) return undefined
    const text = bytes.toString('utf8', known.prefix.length, bytes.length - 1)
    const value = text.includes('\uFFFD') ? undefined : readText(known, text)
    return value === undefined ? undefined : { schema: known.schema, value, schemaText: known.text }
  }
}

/** Returns undefined if the text is not a single JSON value. */
function readText(known: KnownSchema, text: string): Value | undefined {
  if (!known.hasLongNumbers)
    try {
      return known.read(parseWithLongIntegers(text))
    } catch (error) {
      if (error instanceof RoundedNumber) known.hasLongNumbers = true
      else if (!(error instanceof SyntaxError)) throw error
    }
  const json = parseJson(text)
  return json.ok ? known.read(withExactNumbers(json.value)) : undefined
}

/** A quick test that rules out nearly all other data. */
export const mayBeEnvelope = (bytes: Uint8Array): boolean =>
  bytes[0] === OPENING_BRACE && /^\{\s*"(?:schema|payload)"/.test(bufferOf(bytes).toString('latin1', 0, 32))

const shown = new EnvelopeReader()

/** Prints the payload of an envelope. Returns undefined for other data, and if the payload does not fit its schema. */
export function envelopeJson(bytes: Uint8Array): string | undefined {
  try {
    const typed = mayBeEnvelope(bytes) ? shown.read(bufferOf(bytes)) : undefined
    return typed && limitedJsonOf(typed.schema, typed.value)
  } catch (error) {
    if (error instanceof RecordError) return undefined
    throw error
  }
}

/** Returns the names of the fields that lead to a part of a schema. */
function pathTo(part: Schema, schema: Schema): string[] | undefined {
  if (schema === part) return []
  if (schema.type === 'array') return pathTo(part, schema.items)
  if (schema.type === 'map') return pathTo(part, schema.keys) ?? pathTo(part, schema.values)
  for (const field of schema.type === 'struct' ? schema.fields : []) {
    const path = pathTo(part, field.schema)
    if (path !== undefined) return [field.name, ...path]
  }
  return undefined
}
