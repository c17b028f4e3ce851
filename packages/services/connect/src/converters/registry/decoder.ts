import { err, ok } from '@gregor/base'
import {
  CodecCache,
  type Opened,
  RecordError,
  schemaHeaders,
  type SchemaType,
  tagName,
  type TypedValue
} from '@gregor/data'
import { type Converter, type Part, tombstone } from '../converter.ts'
import { ask, type Call } from './calls.ts'
import type { FormatOptions, FormatReader } from './format.ts'
import { withOriginalNames } from './names.ts'

interface Codec {
  readonly type: SchemaType
  readonly read: FormatReader
}

export interface DecoderOptions extends FormatOptions {
  readonly part: Part
  /** Either the only format that is accepted, or a reader for data that does not refer to a registered schema. */
  readonly accepts: SchemaType | ((bytes: Uint8Array) => TypedValue)
}

export function registryDecoder(options: DecoderOptions, call: Call): Converter['decode'] {
  const { part, accepts } = options
  const cache = new CodecCache<Codec>(async (tag, topic) => {
    const found = await ask(call, 'connect.schema', { tag, topic })
    if (!found.ok) return found
    if (found.value === null) {
      if (typeof accepts === 'function') return undefined
      // An error is not cached, so later records can be read once the schema has been imported.
      throw new RecordError(`The ${part} refers to schema ${tagName(tag)}, which is not in the registry.`)
    }
    const { type } = found.value
    if (typeof accepts === 'string' && type !== accepts)
      return err(`it has a schema of the type ${type}, but the converter expects ${accepts}`)
    const { readerOf } = await import('./formats.ts')
    return ok({ type, read: withOriginalNames(found.value, readerOf(found.value, options)) })
  })

  function read(opened: Opened<Codec> | undefined, bytes: Uint8Array, hasHeader: boolean): TypedValue {
    if (opened?.kind === 'framed') return opened.codec.read(opened.payload)
    // Binary data can start with bytes that happen to look like a schema id.
    if (typeof accepts === 'function' && !hasHeader && (opened?.reason ?? 'unknown') === 'unknown')
      return accepts(bytes)
    throw new RecordError(
      opened === undefined
        ? `The ${part} does not refer to a schema in the registry. Choose the converter that matches its format.`
        : `The ${part} cannot be read: ${opened.message}.`
    )
  }

  return (topic, bytes, headers) => {
    if (bytes === null) return tombstone
    const header = headers.findLast(({ key }) => key === schemaHeaders[part])?.value
    const opened = cache.open(bytes, header, topic)
    if (opened?.kind !== 'unloaded') return read(opened, bytes, Boolean(header))
    return cache.loadAndOpen(bytes, header, topic).then((loaded) => read(loaded, bytes, Boolean(header)))
  }
}
