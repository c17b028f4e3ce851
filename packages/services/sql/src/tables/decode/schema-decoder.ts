import { err, ok, type Result } from '@gregor/base'
import {
  bufferOf,
  CodecCache,
  type jsonOf,
  type Opened,
  RecordError,
  type Schema,
  schemaHeaders,
  tagName,
  type TypedValue,
  type Value
} from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { PayloadCodec } from '@gregor/schemas/engine'
import { ask } from '../calls.ts'

const FAILED_LOOKUPS_MAX = 1000

export const schemaHeaderNames = { key: Buffer.from(schemaHeaders.key), value: Buffer.from(schemaHeaders.value) }

/** Returns a cache whose scope is the subject. */
export const codecCacheOf = (context: Pick<ChildContext, 'call'>): CodecCache<PayloadCodec> =>
  new CodecCache(
    async (tag, subject) => {
      const source = await ask(context, 'sql.schema', { tag, subject })
      if (!source.ok) return source
      const { compileCodec } = await import('@gregor/schemas/engine')
      const codec = compileCodec(source.value)
      return codec.ok ? codec : err(codec.error.message)
    },
    { failuresMax: FAILED_LOOKUPS_MAX }
  )

export interface Decoded {
  /** Undefined if the payload is JSON already. */
  readonly typed: TypedValue | undefined
  readonly json: Buffer | undefined
}

/** Decodes a key or value with the schema that it was written with. Without `print`, `json` can be missing. */
export function decode(opened: Opened<PayloadCodec>, print: typeof jsonOf | undefined): Result<Decoded, string> {
  if (opened.kind === 'failed') return err(opened.message)
  const { codec, payload, tag } = opened
  if (codec.type === 'JSON') return ok({ typed: undefined, json: bufferOf(payload.bytes) })
  try {
    const typed = codec.read(payload)
    return ok({ typed, json: print && Buffer.from(print(typed.schema, typed.value)) })
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    return err(`it does not match schema ${tagName(tag)}: ${error.message}`)
  }
}

/** A topic with several kinds of events often has their union as its schema. */
export function branchOf({ schema, value }: TypedValue): Schema {
  if (schema?.type !== 'struct' || !schema.isUnion || value === null) return schema!
  return schema.fields[(value as Value[]).findIndex((item) => item !== null)]!.schema
}

const jsonSchemas = new WeakMap<PayloadCodec, Schema | undefined>()

/** Returns the type that a value was written with. */
export function writerOf(opened: Opened<PayloadCodec>, { typed }: Decoded): Schema | undefined {
  if (typed !== undefined || opened.kind === 'failed') return typed && branchOf(typed)
  const { codec } = opened
  if (!jsonSchemas.has(codec)) {
    const found = codec.schemaOf()
    jsonSchemas.set(codec, found.ok ? found.value : undefined)
  }
  return jsonSchemas.get(codec)
}
