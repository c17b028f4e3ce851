import { type Json, JsonNumber } from '@gregor/data'
import type { KafkaRecord } from '@gregor/protocol'
import type { FieldPath, Filter } from '../filter/condition.ts'
import { documentOf, pairsOf, valuesAt } from '../filter/fields.ts'
import { fold } from '../filter/text.ts'
import { isJavaFormat } from '../formats/java.ts'
import type { Coverage } from '../responses.ts'
import { type Decode, decodeAs, type Decoded, type Side } from './decode.ts'

/** A key, a value or the value of a header. It is parsed at most once, however many conditions look at it. */
export class SearchedDatum {
  readonly decoded: Decoded
  readonly text: string
  #json: Json | undefined
  #fields: Json | undefined

  constructor(decoded: Decoded) {
    this.decoded = decoded
    // Binary data is searched as UTF-8, to find any text that it contains.
    this.text = decoded.format === 'hex' ? decoded.data.toString() : decoded.text
  }

  /** Data that is not a JSON document is treated as a string. */
  get json(): Json {
    return (this.#json ??= this.decoded.format === 'null' ? null : (documentOf(this.text) ?? this.text))
  }

  get fields(): Json {
    const { json } = this
    return (this.#fields ??= typeof json === 'string' && documentOf(json) === undefined ? pairsOf(json) : json)
  }
}

interface SearchOptions {
  readonly scope: Filter['scope']
  readonly decode: Decode
}

/** A record as a filter sees it. Each part is decoded when a condition first needs it. */
export class SearchedRecord {
  readonly #record: KafkaRecord
  readonly #partition: number
  readonly #options: SearchOptions
  #key: SearchedDatum | undefined
  #value: SearchedDatum | undefined

  constructor(record: KafkaRecord, partition: number, options: SearchOptions) {
    this.#record = record
    this.#partition = partition
    this.#options = options
  }

  get key(): SearchedDatum {
    return (this.#key ??= new SearchedDatum(this.#options.decode(this.#record, 'key')))
  }

  get value(): SearchedDatum {
    return (this.#value ??= new SearchedDatum(this.#options.decode(this.#record, 'value')))
  }

  /** Whether any key, value, header value or header name within the search scope matches. */
  some(fits: (datum: SearchedDatum) => boolean, fitsName: (name: string) => boolean): boolean {
    const { key, value, headers } = this.#record
    if (this.#covers('key') && key !== null && fits(this.key)) return true
    if (this.#covers('value') && value !== null && fits(this.value)) return true
    if (!this.#covers('headers')) return false
    return headers.some((header) => fitsName(header.key) || (header.value !== null && fits(headerDatum(header.value))))
  }

  /** Returns the values at a field path. Keys and values whose text fails `isCandidate` are not parsed for fields. */
  valuesAt(names: readonly string[], depth: FieldPath['depth'], isCandidate: (text: string) => boolean): Json[] {
    let values = depth === 'any' ? [] : this.#partValues(names, isCandidate)
    for (const side of ['key', 'value'] as const) {
      if (this.#covers(side) && isCandidate(this[side].text))
        values = values.concat(valuesAt(this[side].fields, names, depth))
    }
    if (this.#covers('headers') && names.length > 0) values = values.concat(this.#headerValues(names))
    return values.length > 0 || names.length !== 1 || depth !== 'nearest' ? values : this.#metadata(names[0]!)
  }

  /** Counts the record if the filter looked at a key or value that was not decoded, or whose format is uncertain. */
  addDoubtsTo(coverage: Coverage): void {
    const key = this.#key?.decoded
    const value = this.#value?.decoded
    const cause = whyUndecoded('value', value) ?? whyUndecoded('key', key)
    if (cause !== undefined) {
      coverage.undecoded++
      coverage.cause ??= cause
    } else if (isAmbiguous(key) || isAmbiguous(value)) coverage.guessed++
  }

  #covers(part: Filter['scope']): boolean {
    return this.#options.scope === 'all' || this.#options.scope === part
  }

  /** A path can start with the part of the record that it refers to, as in `key.id` or `headers.trace`. */
  #partValues([part, ...names]: readonly string[], isCandidate: (text: string) => boolean): Json[] {
    if (part === 'headers' || part === 'header') return this.#headerValues(names)
    if (part !== 'key' && part !== 'value') return []
    const datum = this[part]
    if (names.length === 0) return valuesAt(datum.json, names, 'top')
    return isCandidate(datum.text) ? valuesAt(datum.fields, names, 'top') : []
  }

  #headerValues(names: readonly string[]): Json[] {
    const { headers } = this.#record
    if (names.length === 0) return headers.flatMap(({ key, value }) => [key, headerDatum(value).json])
    return headers.flatMap(({ key, value }) =>
      fold(key).startsWith(names[0]!) ? valuesAt(new Map([[key, headerDatum(value).json]]), names, 'top') : []
    )
  }

  #metadata(name: string): Json[] {
    if (name === 'partition') return [new JsonNumber(String(this.#partition))]
    return name === 'offset' || name === 'timestamp' ? [new JsonNumber(String(this.#record[name]))] : []
  }
}

const headerDatum = (value: Buffer | null): SearchedDatum => new SearchedDatum(decodeAs(value))

function whyUndecoded(side: Side, decoded: Decoded | undefined): string | undefined {
  if (decoded === undefined || decoded.isGuess) return undefined
  const cause = decoded.note ?? (decoded.format === 'hex' ? 'read as hex' : undefined)
  return cause && `${side}: ${cause}`
}

const isAmbiguous = (decoded: Decoded | undefined): boolean => decoded?.isGuess === true && isJavaFormat(decoded.format)
