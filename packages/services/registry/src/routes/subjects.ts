import { propertiesOf } from '../core/contract.ts'
import { errors } from '../core/errors.ts'
import type { Fields } from '../core/fields.ts'
import { existingVersions, unaliased } from '../core/queries.ts'
import { idsOf } from '../core/references.ts'
import { isLive } from '../core/schema.ts'
import type { ResolvedSchema } from '../registry.ts'
import { schemaText, versionResponse } from './responses.ts'
import type { Call } from './call.ts'
import { type Endpoint, needs } from './endpoint.ts'

export const subjectEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/subjects',
    doc: 'Lists the subjects. Accepts the parameters `subjectPrefix`, `deleted` and `deletedOnly`.',
    permission: needs.list,
    respond: listSubjects
  },
  {
    method: 'POST',
    path: '/subjects/{subject}',
    doc: 'Looks up the version under which a schema is registered. Accepts the parameters `normalize`, `deleted` and `format`.',
    permission: needs.read,
    isReadOnly: true,
    respond: lookUp
  },
  {
    method: 'DELETE',
    path: '/subjects/{subject}',
    doc: 'Soft-deletes all versions of a subject. A second request with `permanent=true` deletes them permanently.',
    permission: needs.delete,
    respond: async (call) => call.change('DeleteSubject', await deletion(call))
  },
  {
    method: 'GET',
    path: '/subjects/{subject}/metadata',
    doc: 'Returns the latest version whose metadata contains all the given `key` and `value` pairs.',
    permission: needs.read,
    respond: latestWithMetadata
  },
  {
    method: 'GET',
    path: '/subjects/{subject}/versions',
    doc: 'Lists the versions of a subject. Accepts the parameters `deleted` and `deletedOnly`.',
    permission: needs.read,
    respond: listVersions
  },
  {
    method: 'POST',
    path: '/subjects/{subject}/versions',
    doc: 'Registers a schema and returns its id. Accepts the parameter `normalize`.',
    permission: needs.register,
    respond: register
  },
  {
    method: 'GET',
    path: '/subjects/{subject}/versions/{version}',
    doc: 'Returns one version of a subject. The version may be `latest`. Accepts the parameters `deleted` and `format`.',
    permission: needs.read,
    respond: async (call) => versionResponse(call, await namedVersion(call))
  },
  {
    method: 'DELETE',
    path: '/subjects/{subject}/versions/{version}',
    doc: 'Soft-deletes a version. A second request with `permanent=true` deletes it permanently.',
    permission: needs.delete,
    respond: async (call) => call.change('DeleteSchemaVersion', { version: call.version, ...(await deletion(call)) })
  },
  {
    method: 'GET',
    path: '/subjects/{subject}/versions/{version}/schema',
    doc: 'Returns only the schema text of a version.',
    permission: needs.read,
    respond: async (call) => schemaText(call, await namedVersion(call))
  },
  {
    method: 'GET',
    path: '/subjects/{subject}/versions/{version}/referencedby',
    doc: 'Lists the ids of the schemas that refer to a version.',
    permission: needs.read,
    respond: listReferrers
  }
]

const namedVersion = (call: Call, deleted = call.flag('deleted')): Promise<ResolvedSchema> =>
  call.registry.version(call.caller, call.subject, call.version, { deleted, inAnyContext: true })

const deletion = async (call: Call) => ({
  scope: unaliased(await call.state(), call.subject),
  permanent: call.flag('permanent')
})

async function listSubjects(call: Call): Promise<string[]> {
  const state = await call.state()
  const isListed = (subject: string): boolean => {
    const hasLive = state.versionsOf(subject).some(isLive)
    return call.flag('deletedOnly') ? !hasLive : hasLive || call.flag('deleted')
  }
  return call.page(call.listedSubjects(state).filter(isListed))
}

async function listVersions(call: Call): Promise<number[]> {
  const state = await call.state()
  const deleted = call.flag('deleted') || call.flag('deletedOnly')
  const versions = call.listed(existingVersions(state, call.readableSubject(state), { deleted }))
  return call.page(versions).map(({ version }) => version)
}

async function listReferrers(call: Call): Promise<number[]> {
  const version = await namedVersion(call, true)
  return call.page(idsOf(call.listed((await call.state()).referrersOf(version))))
}

async function register(call: Call): Promise<Fields> {
  const found = await call.registry.register(call.caller, call.subject, await call.body(), {
    normalize: call.flag('normalize')
  })
  // A serializer has to execute the schema's inherited rules, so the response must include them.
  const isWhole = call.takesAllFields || (found.metadata ?? found.ruleSet) !== undefined
  return isWhole ? { ...(await versionResponse(call, found)), subject: undefined } : { id: found.id }
}

async function lookUp(call: Call): Promise<Fields> {
  const options = { normalize: call.flag('normalize'), deleted: call.flag('deleted') }
  return versionResponse(call, await call.registry.lookUp(call.caller, call.subject, await call.body(), options))
}

async function latestWithMetadata(call: Call): Promise<Fields> {
  const state = await call.state()
  const deleted = call.flag('deleted')
  const [keys, values] = [call.request.query.getAll('key'), call.request.query.getAll('value')]
  const found = existingVersions(state, call.readableSubject(state), { deleted }).findLast((version) =>
    keys.every((key, index) => propertiesOf(version)[key] === (values[index] ?? ''))
  )
  if (found === undefined) throw errors.noSchema()
  return versionResponse(call, await call.registry.version(call.caller, call.subject, found.version, { deleted }))
}
