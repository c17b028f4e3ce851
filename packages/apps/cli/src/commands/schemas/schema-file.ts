import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import { InvalidInputError, inUtf8 } from '@gregor/client'
import { isJsonObject, parseJson, type SchemaType, withoutComments } from '@gregor/data'
import type { Reference } from '@gregor/registry'
import { CommandError } from '../../errors.ts'
import type { TerminalSession } from '../../terminal-session.ts'

export interface SchemaFileOptions {
  readonly type?: Lowercase<SchemaType>
  readonly reference?: readonly Reference[]
  readonly normalize?: boolean
}

/** Reads a schema into the request body that the registry expects. The file name `-` means standard input. */
export async function readSchemaFile(session: TerminalSession, file: string, options: SchemaFileOptions) {
  const bytes = await buffer(inUtf8(session.input(file === '-' ? undefined : file)))
  const name = file === '-' ? 'the input' : file
  if (!isUtf8(bytes)) throw new CommandError(`${name} is not UTF-8; save it as UTF-8`)
  const schema = bytes.toString()
  if (schema.trim() === '') throw new CommandError(`${name} is empty`)
  const schemaType = options.type?.toUpperCase() ?? typeOf(file, schema)
  if (schemaType === undefined)
    throw new InvalidInputError(`cannot detect the schema type of ${name}; add --type avro, protobuf or json`)
  return { schema, schemaType, references: options.reference }
}

/**
 * Avro schemas are often saved as `.json` too, and `{"type":"string"}` is valid both as Avro and as JSON Schema. Throws
 * if the text is malformed JSON.
 */
export function typeOf(file: string, text: string): SchemaType | undefined {
  if (/\.(?:avsc|avro)$/i.test(file)) return 'AVRO'
  if (/\.proto$/i.test(file)) return 'PROTOBUF'
  const code = withoutComments(text)
  const parsed = parseJson(code)
  if (!parsed.ok && /^\s*[[{]/.test(code)) throw new CommandError(`the schema is not valid JSON: ${parsed.error}`)
  if (!parsed.ok) return /^\s*(?:syntax|edition|package|message)\b/m.test(code) ? 'PROTOBUF' : undefined
  const json = parsed.value
  if (!isJsonObject(json)) return typeof json === 'boolean' ? 'JSON' : 'AVRO'
  if (['$schema', '$ref', 'properties', 'oneOf', 'anyOf', 'allOf'].some((key) => json.has(key))) return 'JSON'
  const type = json.get('type')
  if (typeof type !== 'string') return undefined
  if (['object', 'integer', 'number'].includes(type)) return 'JSON'
  return ['record', 'enum', 'fixed', 'map', 'int', 'long', 'float', 'double', 'bytes'].includes(type)
    ? 'AVRO'
    : undefined
}
