import { LruMap } from '@gregor/base'
import {
  readPayload,
  readSchemaTag,
  RecordError,
  schemaHeaders,
  type SchemaTag,
  type SchemaType,
  type TypedValue
} from '@gregor/data'
import { type Converter, type Part, tombstone } from '../converter.ts'
import { ask, type Call } from './calls.ts'
import type { FormatOptions, FormatReader } from './format.ts'

const CACHED_MAX = 2000

type Lookup = { readonly type: SchemaType; readonly read: FormatReader } | 'unknown' | RecordError

export interface DecoderOptions extends FormatOptions {
  readonly part: Part
  /** Either the only format that is accepted, or a reader for data that does not refer to a registered schema. */
  readonly accepts: SchemaType | ((bytes: Uint8Array) => TypedValue)
}

export function registryDecoder(options: DecoderOptions, call: Call): Converter['decode'] {
  const { part, accepts } = options
  const cache = new LruMap<Lookup>(CACHED_MAX)

  async function lookUp(tag: SchemaTag, topic: string): Promise<Lookup> {
    const found = await ask(call, 'connect.schema', { tag, topic })
    if (!found.ok) return new RecordError(found.error)
    if (found.value === null) return 'unknown'
    const { type } = found.value
    if (typeof accepts === 'string' && type !== accepts)
      return new RecordError(`The ${part} has a schema of the type ${type}, but the converter expects ${accepts}.`)
    const { readerOf } = await import('./formats.ts')
    return { type, read: readerOf(found.value, options) }
  }

  return (topic, bytes, headers) => {
    if (bytes === null) return tombstone
    const header = headers.findLast(({ key }) => key === schemaHeaders[part])?.value
    const tag = readSchemaTag(bytes, header)
    // Binary data, such as a small 64-bit integer, can start with bytes that happen to look like a schema id.
    const detect = typeof accepts === 'function' && !header ? accepts : undefined
    if (detect && (tag === undefined || ('id' in tag && tag.id <= 0))) return detect(bytes)
    if (tag === undefined)
      throw new RecordError(
        `The ${part} does not refer to a schema in the registry. Choose the converter that matches its format.`
      )
    const name = 'id' in tag ? tag.id : tag.guid
    const read = (lookup: Lookup): TypedValue => {
      if (lookup instanceof RecordError) throw lookup
      if (lookup === 'unknown') {
        if (detect) return detect(bytes)
        throw new RecordError(`The ${part} refers to schema ${name}, which is not in the registry.`)
      }
      const payload = readPayload(lookup.type, bytes, header)
      if (payload === undefined) throw new RecordError(`The ${part} has invalid Protobuf message indexes.`)
      return lookup.read(payload)
    }
    const key = `${name} ${topic}`
    const cached = cache.get(key)
    if (cached !== undefined) return read(cached)
    return lookUp(tag, topic).then((lookup) => {
      if (lookup !== 'unknown' || detect) cache.set(key, lookup)
      return read(lookup)
    })
  }
}
