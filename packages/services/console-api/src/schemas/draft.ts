import { HttpError, type HttpRequest } from '@gregor/http'
import { missingPermission, registryOf } from '@gregor/registry'
import { schemaTypes } from '@gregor/schemas'
import { Fields } from '../fields.ts'
import type { SchemaText, SchemaTrial, SubjectVersion } from './answers.ts'
import { RegistryClient, url } from './registry-client.ts'

/** A schema of 1 MiB, indented and escaped. */
const BODY_BYTES_MAX = 3 << 20

type Draft = Pick<SchemaText, 'subject' | 'schema' | 'schemaType' | 'references'>

async function draftOf(request: HttpRequest): Promise<Draft> {
  const body = await Fields.of(request, BODY_BYTES_MAX)
  return {
    subject: body.text('subject'),
    schemaType: body.oneOf('schemaType', schemaTypes),
    schema: body.text('schema', BODY_BYTES_MAX),
    references: body.objects('references').map((reference) => ({
      name: reference.text('name'),
      subject: reference.text('subject'),
      version: reference.integer('version', { min: -1 })
    }))
  }
}

export async function registerDraft(request: HttpRequest): Promise<Pick<SchemaText, 'id' | 'version'>> {
  const { subject, ...schema } = await draftOf(request)
  const { id, version } = await registryOf(request.node).register(request.caller, subject, schema)
  return { id, version }
}

/** A schema that is half typed is no failure of the request. */
export async function tryDraft(request: HttpRequest): Promise<SchemaTrial> {
  const draft = await draftOf(request)
  const registry = new RegistryClient(request)
  const about = {
    level: await registry.levelInForce(draft.subject),
    denied: missingPermission(request.caller, 'register', draft.subject)
  }
  try {
    return { ...about, ...(await outcomeOf(request, draft)) }
  } catch (error) {
    if (!(error instanceof HttpError) || error.status !== 422) throw error
    return { ...about, outcome: 'invalid', messages: [error.message] }
  }
}

async function outcomeOf(
  request: HttpRequest,
  { subject, ...schema }: Draft
): Promise<Pick<SchemaTrial, 'outcome' | 'messages'>> {
  const { compatible, messages, warnings } = await registryOf(request.node).check(request.caller, subject, schema, {
    version: undefined,
    normalize: false
  })
  const registry = new RegistryClient(request)
  const known = await registry.find<SubjectVersion>('POST', url`/subjects/${subject}`, schema)
  if (known !== undefined) return { outcome: 'known', messages: [`This is the schema of version ${known.version}.`] }
  if (!compatible) return { outcome: 'incompatible', messages }
  const versions = await registry.find('GET', url`/subjects/${subject}/versions?limit=1`)
  return { outcome: versions === undefined ? 'first' : 'compatible', messages: warnings }
}
