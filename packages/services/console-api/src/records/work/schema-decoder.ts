import { err, ok, type Result } from '@gregor/base'
import { CodecCache, type Found, framePayload, type SchemaTag, type SchemaType, tagName } from '@gregor/data'
import type { Outcome, SchemaSource } from '@gregor/schemas'
import type { PayloadCodec } from '@gregor/schemas/engine'
import type { Decoded } from './decode.ts'

export interface FoundSchema {
  readonly id: number
  readonly source: SchemaSource
  /** A warning about schema rules that consumers are expected to run. */
  readonly note?: string | undefined
}

/** The broker's lookups, by `tagName`. */
export type KnownSchemas = ReadonlyMap<number | string, Result<FoundSchema, string>>

interface Compiled extends FoundSchema {
  readonly type: SchemaType
  compile(): Outcome<PayloadCodec>
}

export const tagText = (tag: SchemaTag): string => ('id' in tag ? `id ${tag.id}` : `schema ${tag.guid}`)

const formats = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' } as const
const WANTED_MAX = 16

async function compiled(known: Found<FoundSchema>): Promise<Found<Compiled>> {
  if (!known?.ok) return known
  // Loading the codecs takes longer than decoding a page without schemas.
  const { cachedCodec } = await import('@gregor/schemas/engine')
  const { source } = known.value
  let codec: Outcome<PayloadCodec> | undefined
  return ok({ ...known.value, type: source.type, compile: () => (codec ??= cachedCodec(source)) })
}

/** Decodes with the schemas that came with a task, and counts the references to other schemas. */
export class SchemaDecoder {
  readonly #codecs: CodecCache<Compiled>
  readonly #missed = new Map<number | string, { readonly tag: SchemaTag; readonly times: number }>()

  static async open(known: KnownSchemas): Promise<SchemaDecoder> {
    const codecs = new CodecCache((tag) => compiled(known.get(tagName(tag))))
    for (const name of known.keys()) await codecs.load(typeof name === 'number' ? { id: name } : { guid: name })
    return new SchemaDecoder(codecs)
  }

  private constructor(codecs: CodecCache<Compiled>) {
    this.#codecs = codecs
  }

  /** The most frequent unknown schema ids. The list is capped, because arbitrary bytes can look like a schema id. */
  get wanted(): SchemaTag[] {
    const missed = [...this.#missed.values()].toSorted((a, b) => b.times - a.times)
    return missed.slice(0, WANTED_MAX).map(({ tag }) => tag)
  }

  decode(data: Buffer, header: Buffer | undefined, use: 'display' | 'form'): Result<Decoded, string> | undefined {
    const opened = this.#codecs.open(data, header)
    if (opened === undefined) return undefined
    if (opened.kind === 'failed') return err(opened.message)
    const { tag } = opened
    if (opened.kind === 'unloaded') {
      this.#missed.set(tagName(tag), { tag, times: (this.#missed.get(tagName(tag))?.times ?? 0) + 1 })
      return undefined
    }
    const { payload } = opened
    const { type, id, note } = opened.codec
    const codec = opened.codec.compile()
    const misfit = (why: string) => err(`does not match the ${formats[type]} of ${tagText(tag)}: ${why.slice(0, 200)}`)
    if (!codec.ok) return misfit(codec.error.message)
    const common = { format: formats[type], data, schemaId: id, note }
    if (use === 'display') {
      const text = codec.value.decode(payload)
      return text.ok ? ok({ ...common, text: text.value }) : misfit(text.error.message)
    }
    if (note !== undefined) return err(note)
    const checked = codec.value.decodeAndCheck(payload)
    if (!checked.ok) return misfit(checked.error.message)
    const { text, message, isReversible } = checked.value
    const hasOwnPrefix = header !== undefined || !framePayload(id, payload).equals(data)
    return ok({
      ...common,
      text,
      message,
      original: isReversible ? undefined : Buffer.from(payload.bytes).toString('base64'),
      prefix: hasOwnPrefix ? data.toString('base64', 0, data.length - payload.bytes.length) : undefined
    })
  }
}
