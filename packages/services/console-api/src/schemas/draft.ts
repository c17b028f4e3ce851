import * as s from '@gregor/admin/schema'
import { schemaTypes } from '@gregor/data'
import { HttpError, type HttpRequest } from '@gregor/http'
import { missingPermission, registryOf } from '@gregor/registry'
import { bodyOf, longText } from '../input.ts'
import type { SchemaText, SchemaTrial, SubjectVersion } from './responses.ts'
import { RegistryClient, url } from './registry-client.ts'

/** Enough for a 1 MiB schema after indentation and escaping. */
const BODY_BYTES_MAX = 3 << 20

type Draft = Pick<SchemaText, 'subject' | 'schema' | 'schemaType' | 'references'>

const input = s.object({
  subject: s.name(),
  schemaType: s.oneOf(schemaTypes),
  schema: { ...longText, minLength: 1 },
  references: s.optional(
    s.array(
      s.object({ name: s.name(), subject: s.name(), version: s.integer(undefined, { min: -1, max: s.INT32_MAX }) })
    )
  )
})

async function draftOf(request: HttpRequest): Promise<Draft> {
  const { references = [], ...draft } = await bodyOf(request, input, BODY_BYTES_MAX)
  return { ...draft, references }
}

export async function registerDraft(request: HttpRequest): Promise<Pick<SchemaText, 'id' | 'version'>> {
  const { subject, ...schema } = await draftOf(request)
  const { id, version } = await registryOf(request.node).register(request.caller, subject, schema)
  return { id, version }
}

/** If the schema is incomplete or invalid, the request still succeeds and the result describes the problem. */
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
  if (known !== undefined)
    return { outcome: 'known', messages: [`This schema is already registered as version ${known.version}.`] }
  if (!compatible) return { outcome: 'incompatible', messages }
  const versions = await registry.find('GET', url`/subjects/${subject}/versions?limit=1`)
  return { outcome: versions === undefined ? 'first' : 'compatible', messages: warnings }
}
