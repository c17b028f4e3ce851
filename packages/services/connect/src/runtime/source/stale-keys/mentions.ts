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

  /** The identity ignores names, types, order and trailing zeros. If it is too coarse, a row is only written again. */
  #describe(key: TypedValue | undefined, bytes: Uint8Array | null): [identity: string, form: number] {
    if (key === undefined) return [bufferOf(bytes!).toString('base64'), -1]
    const parts = partsOf(key)
    const texts = parts.map(({ schema, value }) => (value === null ? '' : textOf(schema)(value)))
    const form =
      key.schema === null
        ? JSON.stringify([isMap(key.value) ? [...key.value.keys()] : [], parts.map(({ value }) => typeof value)])
        : entryOf(this.#schemaTexts, key.schema, () => schemaText(key.schema!))
    const identity = texts.map((text) => text.trimEnd().replace(/\.0+$|(\.\d*[1-9])0+$/, '$1')).sort()
    return [identity.join('\n'), entryOf(this.#forms, form, () => this.#forms.size)]
  }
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
