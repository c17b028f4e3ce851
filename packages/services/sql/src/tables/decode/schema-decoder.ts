import { err, ok, type Result } from '@gregor/base'
import {
  jsonOf,
  type Payload,
  RecordError,
  readPayload,
  readSchemaTag,
  schemaHeaders,
  type SchemaTag,
  type SchemaType
} from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { PayloadCodec } from '@gregor/schemas/engine'
import { ask } from '../calls.ts'

/**
 * Limits the number of failed lookups, because arbitrary binary data can appear to have a different schema id in every
 * record.
 */
const FAILED_LOOKUPS_MAX = 1000
/**
 * If more than this many lookups have failed, they are not retried, because so many failures suggest binary data rather
 * than a missing schema.
 */
const RETRIED_LOOKUPS_MAX = 10

export const schemaHeaderNames = { key: Buffer.from(schemaHeaders.key), value: Buffer.from(schemaHeaders.value) }

const nameOf = (tag: SchemaTag): number | string => ('id' in tag ? tag.id : tag.guid)

/** Converts keys or values to JSON, each with the schema that it was written with. */
export class SchemaDecoder {
  readonly #context: Pick<ChildContext, 'call'>
  readonly #subject: string
  readonly #codecs = new Map<number | string, Result<{ type: SchemaType; codec: PayloadCodec }, string>>()
  readonly #failedLookups = new Set<number | string>()

  constructor(context: Pick<ChildContext, 'call'>, subject: string) {
    this.#context = context
    this.#subject = subject
  }

  /** Returns undefined if the data does not refer to a schema. If it returns a tag, call `load` and try again. */
  decode(data: Buffer, header: Buffer | null | undefined): Result<Buffer, string> | SchemaTag | undefined {
    const tag = readSchemaTag(data, header)
    // An eight-byte number often looks like schema id 0, which is never valid.
    if (tag === undefined || ('id' in tag && tag.id <= 0)) return undefined
    const known = this.#codecs.get(nameOf(tag))
    if (known === undefined)
      return this.#failedLookups.size < FAILED_LOOKUPS_MAX ? tag : err('too many records refer to unknown schemas')
    if (!known.ok) return known
    const { type, codec } = known.value
    const payload = readPayload(type, data, header)
    if (payload === undefined) return err(`it does not identify a message type of schema ${nameOf(tag)}`)
    if (type === 'JSON') return ok(payload.bytes as Buffer)
    const text = this.#print(codec, payload)
    return text.ok ? ok(Buffer.from(text.value)) : err(`it does not match schema ${nameOf(tag)}: ${text.error.message}`)
  }

  #print(codec: PayloadCodec, payload: Payload): Result<string, Error> {
    try {
      const { schema, value } = codec.read(payload)
      return ok(jsonOf(schema, value))
    } catch (error) {
      if (error instanceof RecordError) return err(error)
      throw error
    }
  }

  async load(tag: SchemaTag): Promise<void> {
    const source = await ask(this.#context, 'sql.schema', { tag, subject: this.#subject })
    if (!source.ok) {
      this.#failedLookups.add(nameOf(tag))
      return void this.#codecs.set(nameOf(tag), source)
    }
    const codec = (await import('@gregor/schemas/engine')).compileCodec(source.value, { dialect: 'bare' })
    this.#codecs.set(
      nameOf(tag),
      codec.ok ? ok({ type: source.value.type, codec: codec.value }) : err(codec.error.message)
    )
  }

  /**
   * Clears the failed lookups so that they are retried. A schema may have been imported or made readable in the
   * meantime.
   */
  retryLookups(): void {
    if (this.#failedLookups.size > RETRIED_LOOKUPS_MAX) return
    for (const name of this.#failedLookups) this.#codecs.delete(name)
    this.#failedLookups.clear()
  }

  /** Like `decode`, but loads the schema if necessary. */
  async loadAndDecode(data: Buffer, header: Buffer | null | undefined): Promise<Result<Buffer, string> | undefined> {
    const decoded = this.decode(data, header)
    if (decoded === undefined || 'ok' in decoded) return decoded
    await this.load(decoded)
    return this.loadAndDecode(data, header)
  }
}
