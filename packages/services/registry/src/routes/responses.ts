import type { SchemaFormat } from '@gregor/schemas'
import { valueOf } from '../comparer.ts'
import type { Fields } from '../core/fields.ts'
import { contentFields, type Version } from '../core/schema.ts'
import type { ResolvedSchema } from '../registry.ts'
import type { Call } from './call.ts'

export async function schemaText(call: Call, schema: ResolvedSchema): Promise<string> {
  const format = formatFor(schema, call.text('format').toLowerCase())
  return format === undefined ? schema.schema : valueOf(await call.registry.formats.format(schema.source, format))
}

function formatFor({ schemaType }: Version, requested: string): SchemaFormat | undefined {
  if (schemaType === 'PROTOBUF' && requested === 'serialized') return requested
  return schemaType === 'AVRO' && requested === 'resolved' ? requested : undefined
}

export function schemaFields(call: Call, found: Version): Fields {
  if (!call.takesAllFields) return contentFields(found)
  const { subject, version, guid, schemaType, timestamp: ts, deleted } = found
  return { subject, version, guid, ...contentFields(found), schemaType, ts, deleted }
}

export function versionFields(call: Call, found: Version): Fields {
  return { subject: found.subject, version: found.version, id: found.id, ...schemaFields(call, found) }
}

export async function versionResponse(call: Call, found: ResolvedSchema): Promise<Fields> {
  return { ...versionFields(call, found), schema: await schemaText(call, found) }
}
