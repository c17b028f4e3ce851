import type { SchemaType } from '@gregor/data'
import { HttpError, type HttpRequest } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import type { SchemaSource } from '@gregor/schemas'
import { errors, faultCodes, RestCode, restError } from '../errors.ts'

export const subjectStrategies = ['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'] as const

/**
 * Selects a schema by `id`, `text` or `version`, in that order of precedence. A schema that is given as `text` is
 * registered. By default, the latest version is used.
 */
export interface SchemaChoice {
  readonly field: 'key' | 'value'
  readonly type?: SchemaType | undefined
  readonly id?: number | undefined
  readonly text?: string | undefined
  readonly version?: number | undefined
  readonly subject?: string | undefined
  readonly strategy?: (typeof subjectStrategies)[number] | undefined
}

export async function findSchema(request: HttpRequest, choice: SchemaChoice): Promise<ResolvedSchema> {
  const { field, type, id } = choice
  const subject = choice.subject ?? (await subjectOf(request, choice))
  const schema = await resolveChoice(request, choice, subject).catch((error: unknown) => {
    if (!(error instanceof HttpError) || error.status === 403) throw error
    const code = error.status === 409 || error.status >= 500 ? RestCode.registryFailed : RestCode.invalidSchema
    throw restError(code, `The schema of the ${field} cannot be used under subject ${subject}: ${error.message}`)
  })
  if (schema === undefined)
    throw errors.invalidSchema(`Schema ${id} is not in the registry. GET /schemas lists all schemas.`)
  if (type !== undefined && schema.source.type !== type)
    throw errors.invalidSchema(`Schema ${schema.id} has type ${schema.source.type}, but the request specifies ${type}.`)
  return schema
}

function resolveChoice({ caller, node }: HttpRequest, choice: SchemaChoice, subject: string) {
  const { id, text, type = 'AVRO', version = 'latest' } = choice
  const registry = registryOf(node)
  if (id !== undefined) return registry.schemaOf(caller, { id }, subject)
  if (text !== undefined) return registry.register(caller, subject, { schema: text, schemaType: type })
  return registry.version(caller, subject, version)
}

async function subjectOf(request: HttpRequest, choice: SchemaChoice): Promise<string> {
  const { field, id, text, type = 'AVRO', strategy = 'TOPIC_NAME' } = choice
  const topic = request.param('topic')
  if (strategy === 'TOPIC_NAME' || id !== undefined) return `${topic}-${field}`
  if (text === undefined)
    throw errors.malformed(`With ${strategy}, the ${field} needs "schema", "schema_id" or "subject".`)
  const name = await recordNameOf(request, { type, text, references: [] })
  return strategy === 'RECORD_NAME' ? name : `${topic}-${name}`
}

async function recordNameOf({ node }: HttpRequest, source: SchemaSource): Promise<string> {
  const facts = await registryOf(node).formats.inspect(source)
  if (!facts.ok) throw restError(faultCodes[facts.error.kind], facts.error.message)
  if (facts.value.recordName !== undefined) return facts.value.recordName
  throw errors.invalidSchema('The schema has no name from which to derive a subject. Specify "subject".')
}
