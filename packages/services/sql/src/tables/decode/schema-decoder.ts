import { err, ok, type Result } from '@gregor/base'
import {
  bufferOf,
  CodecCache,
  type jsonOf,
  type Opened,
  RecordError,
  schemaHeaders,
  tagName,
  type TypedValue
} from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { PayloadCodec } from '@gregor/schemas/engine'
import { ask } from '../calls.ts'

const FAILED_LOOKUPS_MAX = 1000

export const schemaHeaderNames = { key: Buffer.from(schemaHeaders.key), value: Buffer.from(schemaHeaders.value) }

/** Returns a cache whose scope is the subject. */
export const codecCacheOf = (context: Pick<ChildContext, 'call'>, isBare = false): CodecCache<PayloadCodec> =>
  new CodecCache(
    async (tag, subject) => {
      const source = await ask(context, 'sql.schema', { tag, subject })
      if (!source.ok) return source
      const { compileCodec } = await import('@gregor/schemas/engine')
      const codec = compileCodec(source.value, { dialect: isBare ? 'bare' : undefined })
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
