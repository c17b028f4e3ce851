import { isUtf8 } from 'node:buffer'
import { LruMap } from '@gregor/base'
import {
  isJsonObject,
  type Json,
  type JsonObject,
  parseJson,
  printJson,
  RecordError,
  type Schema,
  type TypedValue,
  type Value
} from '@gregor/data'
import { type JsonReader, jsonReaders, parseWithLongIntegers, RoundedNumber } from './read.ts'
import { parseSchema, withExactNumbers } from './schema-json.ts'

const ENVELOPE_START = Buffer.from('{"schema":')
const PAYLOAD_START = Buffer.from(',"payload":')
const CLOSING_BRACE = 0x7d
const CACHED_MAX = 1000

interface KnownSchema {
  readonly schema: Schema
  readonly read: JsonReader
  /** The bytes that come before the payload if the envelope was written by a JsonConverter. */
  readonly prefix: Buffer
  /** Set after the first number that `JSON.parse` could not read exactly. */
  hasLongNumbers: boolean
}

const startsWith = (bytes: Buffer, prefix: Buffer): boolean =>
  bytes.length > prefix.length && prefix.compare(bytes, 0, prefix.length) === 0

export const isEnvelope = (json: Json): json is JsonObject =>
  isJsonObject(json) && json.size === 2 && json.has('schema') && json.has('payload')

export function parseBytes(bytes: Buffer): Json {
  const json = isUtf8(bytes) ? parseJson(bytes.toString().replace(/^\uFEFF/, '')) : undefined
  if (json?.ok) return json.value
  const advice =
    bytes[0] === 0 ? ' It seems to use the schema registry. Choose the converter that matches its format.' : ''
  throw new RecordError(`The data is not JSON: ${json?.error ?? 'it is not valid UTF-8'}.${advice}`)
}

/** Reads JSON that has a Kafka Connect schema. Each schema is parsed only once. */
export class JsonDecoder {
  readonly #readerOf: (schema: Schema) => JsonReader
  readonly #byText = new LruMap<KnownSchema>(CACHED_MAX)
  readonly #latestOfTopic = new LruMap<KnownSchema>(CACHED_MAX)

  constructor(replacesNull: boolean) {
    this.#readerOf = jsonReaders({ replacesNull })
  }

  /** Reads an envelope without parsing its schema. Returns undefined if the bytes do not begin with a known schema. */
  readRepeated(topic: string, bytes: Buffer): TypedValue | undefined {
    let known = this.#latestOfTopic.get(topic)
    if (known === undefined || !startsWith(bytes, known.prefix)) {
      const end = startsWith(bytes, ENVELOPE_START) ? bytes.indexOf(PAYLOAD_START) : -1
      known = end < 0 ? undefined : this.#byText.get(bytes.toString('utf8', ENVELOPE_START.length, end))
      if (known === undefined) return undefined
      this.#latestOfTopic.set(topic, known)
    }
    if (bytes.at(-1) !== CLOSING_BRACE) return undefined
    const text = bytes.toString('utf8', known.prefix.length, bytes.length - 1)
    const value = text.includes('\uFFFD') ? undefined : readText(known, text)
    return value === undefined ? undefined : { schema: known.schema, value }
  }

  readEnvelope(envelope: JsonObject): TypedValue {
    return this.read(envelope.get('schema')!, envelope.get('payload')!)
  }

  read(schemaJson: Json, payload: Json): TypedValue {
    if (schemaJson === null) return { schema: null, value: payload }
    const { schema, read } = this.compile(schemaJson)
    return { schema, value: read(withExactNumbers(payload)) }
  }

  compile(schemaJson: Json): KnownSchema {
    // The strings in `schemaJson` are slices of the record's text. Copy them, so that the cache does not retain the
    // whole record.
    const schemaBytes = Buffer.from(printJson(schemaJson))
    const text = schemaBytes.toString()
    let known = this.#byText.get(text)
    if (known === undefined) {
      const schema = parseSchema(parseBytes(schemaBytes), this.#readerOf)
      const prefix = Buffer.concat([ENVELOPE_START, schemaBytes, PAYLOAD_START])
      known = { schema, read: this.#readerOf(schema), prefix, hasLongNumbers: false }
    }
    this.#byText.set(text, known)
    return known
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
