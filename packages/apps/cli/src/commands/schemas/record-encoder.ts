import { isUtf8 } from 'node:buffer'
import type { Session } from '@gregor/admin'
import { groupBy } from '@gregor/base'
import { InvalidInputError } from '@gregor/client'
import { logicalOf, parseJson, type Schema, schemaHeaderOf } from '@gregor/data'
import { Decoder, EDITED_ENVELOPE, type Encoder } from '@gregor/rest/schemas'
import { compileCodec } from '@gregor/schemas/engine'
import { CommandError } from '../../errors.ts'
import { encodingAdvice } from '../produce/input-lines.ts'
import { type LineForm, type LineRecord, whyNotJson } from '../produce/record-lines.ts'
import { type LinkedSchema, RemoteSchemas } from './remote-schemas.ts'

type Field = 'key' | 'value'
type Options = Pick<LineForm, 'lines' | 'schema' | 'keySchema'> & { readonly message?: string }

const isText = (type: Schema): boolean =>
  type.type === 'string' || (type.type === 'bytes' && logicalOf(type) === undefined)

/** Replaces the JSON in keys and values with the bytes that a Kafka serializer would write. */
export class RecordEncoder {
  /** The types described by the schemas that are given in the command-line options. */
  readonly types: Partial<Record<Field, Schema>> = {}
  readonly #schemas: RemoteSchemas
  readonly #decoder = new Decoder(() => this.#schemas)
  readonly #topic: string
  readonly #options: Options
  readonly #encoders = new Map<string, Encoder<LinkedSchema>>()

  /** Fetches the schemas that the options specify, so that a wrong option is reported before any input is read. */
  static async open(session: Session, topic: string, options: Options): Promise<RecordEncoder> {
    const opened = new RecordEncoder(session, topic, options)
    for (const field of ['key', 'value'] as const) {
      const { name, message } = opened.#choiceOf(field)
      if (name === undefined) continue
      const { schema, ruleProblem } = await opened.#encoderOf(name, field)
      if (message !== undefined && schema.schemaType !== 'PROTOBUF')
        throw new InvalidInputError(`--message is for Protobuf, but schema ${schema.id} has type ${schema.schemaType}`)
      const codec = compileCodec(schema.source)
      const type = codec.ok ? codec.value.schemaOf(message) : codec
      if (ruleProblem !== undefined || !type.ok)
        throw new CommandError(`schema ${schema.id} cannot be used: ${type.ok ? ruleProblem : type.error.message}`)
      opened.types[field] = type.value
    }
    return opened
  }

  private constructor(session: Session, topic: string, options: Options) {
    this.#schemas = new RemoteSchemas(session)
    this.#topic = topic
    this.#options = options
  }

  async encode(records: readonly LineRecord[]): Promise<readonly LineRecord[]> {
    return this.#encodeField(await this.#encodeField(records, 'key'), 'value')
  }

  /** An option takes precedence over the schema id in a line, because ids differ between clusters. */
  #choiceOf(field: Field, record?: LineRecord): { name: string | undefined; message: string | undefined } {
    const { schema, keySchema, message } = this.#options
    const note = field === 'key' ? record?.keySchema : record?.valueSchema
    if (field === 'key') return { name: keySchema ?? note?.id?.toString(), message: note?.message }
    return { name: schema ?? note?.id?.toString(), message: message ?? note?.message }
  }

  async #encodeField(records: readonly LineRecord[], field: Field): Promise<readonly LineRecord[]> {
    const waiting = records.filter(
      (record) => record[field] !== null && (record[`${field}Schema`] ?? this.#choiceOf(field).name) !== undefined
    )
    if (waiting.length === 0) return records
    const encoded = new Map<LineRecord, Buffer | null>()
    for (const group of groupBy(waiting, (record) => Object.values(this.#choiceOf(field, record)).join(' ')).values()) {
      const { name, message } = this.#choiceOf(field, group[0])
      const encoder = name === undefined ? undefined : await this.#encoderOf(name, field)
      if (encoder?.ruleProblem === undefined)
        for (const [record, bytes] of await this.#unedited(group, field, { schema: encoder?.schema, message }))
          encoded.set(record, bytes)
      const alike = group.filter((record) => !encoded.has(record))
      const items = alike.map((record) => ({
        text: this.#jsonOf(record, field),
        header: schemaHeaderOf(record, field)
      }))
      const nameOf = (index: number): string => `${field === 'key' ? 'the key in ' : ''}line ${alike[index]!.line}`
      if (alike.length === 0) continue
      if (encoder === undefined) throw new CommandError(`${nameOf(0)} ${EDITED_ENVELOPE}`)
      const results = await encoder.encode(items, nameOf, { message })
      for (const [index, result] of results.entries()) {
        if (!(result instanceof Error)) encoded.set(alike[index]!, result)
        else {
          const { text } = items[index]!
          const why = parseJson(text).ok ? undefined : whyNotJson(text)
          throw new CommandError(why === undefined ? result.message : `${nameOf(index)} is not JSON: ${why}`)
        }
      }
    }
    return records.map((record) => (encoded.has(record) ? { ...record, [field]: encoded.get(record) } : record))
  }

  /** Returns the original bytes for each line that includes them, unless that line's JSON was edited. */
  async #unedited(
    records: readonly LineRecord[],
    field: Field,
    choice: { readonly schema: LinkedSchema | undefined; readonly message: string | undefined }
  ): Promise<(readonly [LineRecord, Buffer])[]> {
    const lines = records.flatMap((record) => {
      const base64 = record[`${field}Schema`]?.base64
      const parsed = base64 === undefined ? undefined : parseJson(this.#jsonOf(record, field))
      if (parsed?.ok !== true) return []
      const bytes = Buffer.from(base64!, 'base64')
      return { record, bytes, stored: { ...record, topic: this.#topic, [field]: bytes }, json: parsed.value }
    })
    const unedited = await this.#decoder.areUnedited(lines, field, choice)
    return lines.filter((_, index) => unedited[index]).map(({ record, bytes }) => [record, bytes])
  }

  /** In text mode, a string does not have to be quoted if the schema allows only strings. */
  #jsonOf(record: LineRecord, field: Field): string {
    const bytes = Buffer.from(record[field]!)
    if (!isUtf8(bytes)) throw new CommandError(`line ${record.line} is not UTF-8; ${encodingAdvice(bytes)}`)
    const text = bytes.toString()
    const type = this.#options.lines === 'text' ? this.types[field] : undefined
    const isString = type !== undefined && !type.optional && isText(type)
    return isString && !text.startsWith('"') ? JSON.stringify(text) : text
  }

  async #encoderOf(name: string, field: Field): Promise<Encoder<LinkedSchema>> {
    const key = `${field} ${name}`
    const encoder = this.#encoders.get(key) ?? (await this.#schemas.encoder(name, `${this.#topic}-${field}`))
    this.#encoders.set(key, encoder)
    return encoder
  }
}
