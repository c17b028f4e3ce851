import { entryOf } from '@gregor/base'
import { bufferOf, isList, isMap, RecordError, type Schema, type TypedValue } from '@gregor/data'
import type { NewRecord } from '@gregor/protocol'
import { readOfHeaders, withoutReadBounds } from '../../../kit/index.ts'
import { textOf } from '../../../values/plain-json.ts'
import type { Codec } from '../../task-parts.ts'
import { type Deletes, isDelete, originOf } from './events.ts'
import type { Ledger } from './ledger.ts'
import { Ownership } from './ownership.ts'

export type TopicRecord = Pick<NewRecord, 'key' | 'value' | 'headers'>

/** Interprets a topic's records for one table, and enters their keys in a ledger. */
export class Mentions {
  readonly ownership: Ownership
  /** The table's last change event. */
  model: TypedValue | undefined
  /** The form of the keys that the table has now. */
  currentForm: number | undefined
  hasKeylessRows = false
  /** The forms of the keys that may be stale. */
  readonly earlierForms = new Set<number>()
  readonly #source: string
  readonly #topic: string
  readonly #codec: Codec
  readonly #ledger: Ledger
  /** The names of the fields in each form. */
  readonly #names = new Map<number, readonly string[]>()
  readonly #forms = new Map<string, number>()
  readonly #schemaTexts = new WeakMap<Schema, string>()

  constructor(source: string, deletes: Deletes, codec: Codec, ledger: Ledger) {
    this.ownership = new Ownership(source, deletes)
    this.#source = source
    this.#topic = deletes.topic
    this.#codec = codec
    this.#ledger = ledger
  }

  /** All records of rank 0 must come first. */
  async add(record: TopicRecord, partition: number, rank: number): Promise<void> {
    const read = readOfHeaders(record.headers)
    const key = await this.decode('key', record.key, record.headers)
    const [identity, form] = this.#describe(key, record.key)
    const mayBeTwin = rank > 0 && this.earlierForms.size > (this.earlierForms.has(form) ? 1 : 0)
    const isNeeded = record.value !== null && (rank === 0 || mayBeTwin || read?.range !== undefined)
    const value = isNeeded ? await this.decode('value', record.value, record.headers) : undefined
    const origin = value && originOf(value)
    const owner = isNeeded ? this.ownership.of({ source: read?.source, origin, keyName: key?.schema?.name }) : undefined
    if (owner === 'own' && origin !== undefined) this.model = value
    const isRow = isNeeded && !(origin !== undefined && isDelete(value!))
    if (record.key === null) {
      this.hasKeylessRows ||= rank === 0 && isRow && owner !== 'other'
      return
    }
    const mention = { identity, key: bufferOf(record.key).toString('base64'), form, partition, rank }
    if (rank === 0) {
      if (isRow && owner !== 'other') this.earlierForms.add(form)
      // A key that cannot be decoded may stand for a row that the table still has.
      const known = key === undefined && owner !== 'other' ? 'unknown' : owner
      return this.#ledger.add({ ...mention, owner: isRow ? known : undefined })
    }
    if (read?.source === this.#source && record.value !== null) this.currentForm = form
    const isTwin = mayBeTwin && isRow && owner !== 'other'
    const copy = isTwin ? this.#ledger.keep({ ...record, headers: withoutReadBounds(record.headers ?? []) }) : undefined
    this.#ledger.add({ ...mention, copy })
    // A reader that goes by the columns of a shorter key takes the row for the one that had that key.
    for (const earlier of this.earlierForms) {
      const names = this.#namesOf(earlier)
      if (names.length === 0 || names.length >= this.#namesOf(form).length || !this.#covers(form, earlier)) continue
      const parts = partsOf(key!).filter((_, at) => names.includes(this.#namesOf(form)[at]!))
      this.#ledger.add({ ...mention, identity: identityOf(parts), copy })
    }
  }

  /** Returns false if keys of this form have a column that the table's key now lacks. */
  isCovered(form: number): boolean {
    return this.#covers(this.currentForm ?? form, form)
  }

  #covers(form: number, earlier: number): boolean {
    return this.#namesOf(earlier).every((name) => this.#namesOf(form).includes(name))
  }

  #namesOf(form: number): readonly string[] {
    return this.#names.get(form) ?? []
  }

  /** Returns undefined for bytes in another format. */
  async decode(part: 'key' | 'value', bytes: Uint8Array | null, headers: TopicRecord['headers'] = []) {
    try {
      return await this.#codec[part].decode(this.#topic, bytes, headers)
    } catch (error) {
      if (error instanceof RecordError) return undefined
      throw error
    }
  }

  #describe(key: TypedValue | undefined, bytes: Uint8Array | null): [identity: string, form: number] {
    if (key === undefined) return [bufferOf(bytes!).toString('base64'), -1]
    const parts = partsOf(key)
    const text =
      key.schema === null
        ? JSON.stringify([namesOf(key), parts.map(({ value }) => typeof value)])
        : entryOf(this.#schemaTexts, key.schema, () => schemaText(key.schema!))
    const form = entryOf(this.#forms, text, () => this.#forms.size)
    entryOf(this.#names, form, () => namesOf(key))
    return [identityOf(parts), form]
  }
}

/** The identity ignores names, types, order and trailing zeros. If it is too coarse, a row is only written again. */
const identityOf = (parts: readonly TypedValue[]): string =>
  parts
    .map(({ schema, value }) => (value === null ? '' : textOf(schema)(value)))
    .map((text) => text.trimEnd().replace(/\.0+$|(\.\d*[1-9])0+$/, '$1'))
    .sort()
    .join('\n')

function namesOf({ schema, value }: TypedValue): string[] {
  if (isMap(value)) return Array.from(value.keys(), String)
  return schema?.type === 'struct' ? schema.fields.map(({ name }) => name) : []
}

const schemaText = (schema: Schema): string =>
  JSON.stringify(schema, (_, part: unknown) =>
    part instanceof Map ? [...part] : typeof part === 'bigint' ? String(part) : part
  )

function partsOf(key: TypedValue): TypedValue[] {
  const { schema, value } = key
  if (isMap(value)) return Array.from(value.values(), (part) => ({ schema: null, value: part }))
  if (schema?.type !== 'struct' || !isList(value)) return [key]
  return schema.fields.map((field, at) => ({ schema: field.schema, value: value[at] ?? null }))
}
