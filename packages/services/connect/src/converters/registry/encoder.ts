import { framePayload, RecordError, type Schema, type SchemaType } from '@gregor/data'
import { TableError } from '../../kit/index.ts'
import type { Converter, Part } from '../converter.ts'
import { ask, type Call } from './calls.ts'
import type { FormatOptions, FormatWriter } from './format.ts'

export interface EncoderOptions extends FormatOptions {
  readonly part: Part
  /** The class name of a subject name strategy. */
  readonly strategy: string
  readonly normalize: boolean
  readonly mayRegister: boolean
}

interface Registered {
  readonly writer: FormatWriter
  readonly id: number
}

function subjectOf(topic: string, recordName: string | undefined, { strategy, part }: EncoderOptions): string {
  if (strategy.endsWith('.TopicNameStrategy')) return `${topic}-${part}`
  if (recordName === undefined)
    throw new RecordError(`The subject name strategy needs a named struct, but the ${part} is not one.`)
  return strategy.endsWith('.RecordNameStrategy') ? recordName : `${topic}-${recordName}`
}

export function registryEncoder(schemaType: SchemaType, options: EncoderOptions, call: Call): Converter['encode'] {
  const registered = new WeakMap<Schema, Map<string, Registered>>()
  async function register(topic: string, schema: Schema): Promise<void> {
    // Only connectors that use the registry load its libraries.
    const { writers } = await import('./formats.ts')
    const draft = writers[schemaType](schema, options)
    const { normalize, mayRegister } = options
    const subject = subjectOf(topic, draft.recordName, options)
    const writer = draft.following?.(await ask(call, 'connect.versions', { subject, schemaType })) ?? draft
    const registration = { subject, schemaType, schema: writer.text, normalize, mayRegister }
    const id = await ask(call, 'connect.schemaId', registration)
    if (typeof id === 'string') throw new TableError(id)
    registered.set(schema, (registered.get(schema) ?? new Map<string, Registered>()).set(topic, { writer, id }))
  }
  const encode: Converter['encode'] = (topic, schema, value) => {
    if (value === null) return null
    if (schema === null)
      throw new RecordError(`The ${options.part} has no schema that could be registered. Set the converter to json.`)
    const entry = registered.get(schema)?.get(topic)
    if (entry === undefined) return register(topic, schema).then(() => encode(topic, schema, value))
    return framePayload(entry.id, entry.writer.write(value))
  }
  return encode
}
