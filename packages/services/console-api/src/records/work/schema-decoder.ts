import { err, ok, type Result } from '@gregor/base'
import { framePayload, readPayload, readSchemaTag, type SchemaTag } from '@gregor/data'
import type { Outcome, SchemaSource } from '@gregor/schemas'
import type * as SchemaEngine from '@gregor/schemas/engine'
import type { Decoded } from './decode.ts'

export type Engine = Pick<typeof SchemaEngine, 'compileCodec' | 'inspectSchema'>

interface FoundSchema {
  readonly id: number
  readonly source: SchemaSource
  /** A warning about schema rules that consumers are expected to run. */
  readonly note?: string | undefined
}

export type KnownSchema = Result<FoundSchema, string>

/** Keyed by `tagText`. */
export type KnownSchemas = ReadonlyMap<string, KnownSchema>

export const tagText = (tag: SchemaTag): string => ('id' in tag ? `id ${tag.id}` : `schema ${tag.guid}`)

const formats = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' } as const

interface Compiled {
  readonly codec: Outcome<SchemaEngine.PayloadCodec>
  readonly messageNames: ReadonlyMap<string, string> | undefined
}

const COMPILED_MAX = 200

/** Caches compiled schemas by content rather than by id, because an id can be purged and imported again. */
export class Codecs {
  readonly #engine: Engine
  readonly #byContent = new Map<string, Compiled>()
  readonly #bySource = new WeakMap<SchemaSource, Compiled>()

  constructor(engine: Engine) {
    this.#engine = engine
  }

  of(source: SchemaSource): Compiled {
    const known = this.#bySource.get(source)
    if (known !== undefined) return known
    const content = JSON.stringify(source)
    const compiled = this.#byContent.get(content) ?? this.#compile(source)
    if (this.#byContent.size >= COMPILED_MAX) this.#byContent.clear()
    this.#byContent.set(content, compiled)
    this.#bySource.set(source, compiled)
    return compiled
  }

  #compile(source: SchemaSource): Compiled {
    const facts = source.type === 'PROTOBUF' ? this.#engine.inspectSchema(source, { stored: true }) : undefined
    return { codec: this.#engine.compileCodec(source), messageNames: facts?.ok ? facts.value.messageNames : undefined }
  }
}

const WANTED_MAX = 16

export class SchemaDecoder {
  readonly #known: KnownSchemas
  readonly #codecs: Codecs | undefined
  readonly #missed = new Map<string, { readonly tag: SchemaTag; readonly times: number }>()

  /** `codecs` is required if any schema is known. */
  constructor(known: KnownSchemas, codecs: Codecs | undefined) {
    this.#known = known
    this.#codecs = codecs
  }

  /** The most frequent unknown schema ids. The list is capped, because arbitrary bytes can look like a schema id. */
  get wanted(): SchemaTag[] {
    const missed = [...this.#missed.values()].toSorted((a, b) => b.times - a.times)
    return missed.slice(0, WANTED_MAX).map(({ tag }) => tag)
  }

  decode(
    data: Buffer,
    header: Buffer | null | undefined,
    use: 'display' | 'form'
  ): Result<Decoded, string> | undefined {
    const tag = readSchemaTag(data, header)
    if (tag === undefined || ('id' in tag && tag.id <= 0)) return undefined
    const name = tagText(tag)
    const known = this.#known.get(name)
    if (known === undefined) {
      this.#missed.set(name, { tag, times: (this.#missed.get(name)?.times ?? 0) + 1 })
      return undefined
    }
    if (!known.ok) return known
    const { id, source, note } = known.value
    const format = formats[source.type]
    const misfit = (why: string) => err(`does not match the ${format} of ${name}: ${why.slice(0, 200)}`)
    const payload = readPayload(source.type, data, header)
    if (payload === undefined) return misfit('it does not identify a message type')
    const { codec, messageNames } = this.#codecs!.of(source)
    if (!codec.ok) return misfit(codec.error.message)
    if (use === 'form' && note !== undefined) return err(note)
    const checked = use === 'form' ? codec.value.decodeAndCheck(payload) : undefined
    const text = checked?.ok ? ok(checked.value.text) : codec.value.decode(payload)
    if (!text.ok) return misfit(text.error.message)
    const hasOwnPrefix = use === 'form' && (header != null || !framePayload(id, payload).equals(data))
    return ok({
      format,
      data,
      text: text.value,
      schemaId: id,
      note,
      original: checked?.ok && !checked.value.isReversible ? Buffer.from(payload.bytes).toString('base64') : undefined,
      prefix: hasOwnPrefix ? data.toString('base64', 0, data.length - payload.bytes.length) : undefined,
      message: messageNames?.get(payload.indexes?.join('.') ?? '0')
    })
  }
}
