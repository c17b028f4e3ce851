import { groupBy, LruMap } from '@gregor/base'
import { type Json, printJson, schemaHeaderOf } from '@gregor/data'
import type { HttpRequest } from '@gregor/http'
import { errors } from '../errors.ts'
import type { Fields } from '../input/fields.ts'
import { type Decoder, decoderFor, EDITED_ENVELOPE, type Field } from '../schemas/decoder.ts'
import { Encoder } from '../schemas/encoder.ts'
import type { OutgoingRecord } from '../writing/topic-writer.ts'

const ENCODERS_MAX = 100

/** A key or value that still has to be encoded with a schema. */
export interface Pending {
  readonly json: Json
  /** If undefined, the schema in the query string is used. Without one, `original` carries its own schema. */
  readonly id?: number | undefined
  readonly message?: string | undefined
  /** The bytes from which `json` was decoded. */
  readonly original?: Buffer | undefined
}

export interface LineRecord extends OutgoingRecord {
  /** The 1-based line number. */
  readonly line: number
  readonly pending: Readonly<Partial<Record<Field, Pending | undefined>>>
}

export class LineEncoder {
  readonly #request: HttpRequest
  readonly #ofQuery: Encoder | undefined
  readonly #encoders = new LruMap<Encoder>(ENCODERS_MAX)
  readonly #decoder: Decoder

  constructor(request: HttpRequest, ofQuery: Encoder | undefined) {
    this.#request = request
    this.#ofQuery = ofQuery
    this.#decoder = decoderFor(request)
  }

  get encodesAllValues(): boolean {
    return this.#ofQuery !== undefined
  }

  /** Returns undefined if no schema applies. A null value is a tombstone, unless the line specifies a schema. */
  pendingIn(line: Fields, field: Field): Pending | undefined {
    const json = line.json(field) ?? null
    const note = line.object(`${field}Schema`)?.only(['id', 'message', 'base64', 'skippedRules'])
    const usesQuery = field === 'value' && this.encodesAllValues
    if (note === undefined) return usesQuery && json !== null ? { json } : undefined
    const original = note.base64('base64')
    const id = usesQuery ? undefined : (note.integer('id') ?? (original ? undefined : note.missing('id')))
    return { json, id, message: note.text('message'), original }
  }

  async encode(records: readonly LineRecord[]): Promise<readonly LineRecord[]> {
    return this.#encodeField(await this.#encodeField(records, 'key'), 'value')
  }

  async #encodeField(records: readonly LineRecord[], field: Field): Promise<readonly LineRecord[]> {
    const waiting = records.filter(({ pending }) => pending[field] !== undefined)
    if (waiting.length === 0) return records
    const encoded = new Map<LineRecord, Buffer | null>()
    const groups = groupBy(waiting, ({ pending }) => `${pending[field]!.id} ${pending[field]!.message}`)
    for (const alike of groups.values()) {
      const { id, message } = alike[0]!.pending[field]!
      const encoder =
        id === undefined ? (field === 'value' ? this.#ofQuery : undefined) : await this.#encoderOf(id, field)
      for (const record of await this.#unchanged(alike, field, encoder))
        encoded.set(record, record.pending[field]!.original!)
      const rest = alike.filter((record) => !encoded.has(record))
      const nameOf = (index: number): string => `${field === 'key' ? 'The key of line' : 'Line'} ${rest[index]!.line}`
      if (rest.length === 0) continue
      if (encoder === undefined) throw errors.misfit(`${nameOf(0)} ${EDITED_ENVELOPE}.`)
      const results = await encoder.encodeOrFail(
        rest.map((record) => ({ text: printJson(record.pending[field]!.json), header: schemaHeaderOf(record, field) })),
        nameOf,
        { message }
      )
      for (const [index, record] of rest.entries()) encoded.set(record, results[index]!)
    }
    return records.map((record) => (encoded.has(record) ? { ...record, [field]: encoded.get(record) } : record))
  }

  /**
   * Finds the records whose JSON was not edited, meaning that the original bytes decode to the same JSON as in the
   * input line. Edited lines must be re-encoded.
   */
  async #unchanged(records: readonly LineRecord[], field: Field, encoder: Encoder | undefined): Promise<LineRecord[]> {
    if (encoder?.ruleProblem !== undefined) return []
    const topic = this.#request.param('topic')
    const candidates = records.filter(({ pending }) => pending[field]!.original !== undefined)
    const lines = candidates.map((record) => {
      const { original, json } = record.pending[field]!
      return { stored: { ...record, topic, [field]: original }, json }
    })
    const { message } = records[0]!.pending[field]!
    const unedited = await this.#decoder.areUnedited(lines, field, { schema: encoder?.schema, message })
    return candidates.filter((_, index) => unedited[index])
  }

  async #encoderOf(id: number, field: Field): Promise<Encoder> {
    const key = `${field} ${id}`
    const encoder = this.#encoders.get(key) ?? (await Encoder.find(this.#request, { field, id }))
    this.#encoders.set(key, encoder)
    return encoder
  }
}
