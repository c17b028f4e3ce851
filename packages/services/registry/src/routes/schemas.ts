import { yieldToEventLoop } from '@gregor/base'
import { type SchemaTag, schemaTypes } from '@gregor/data'
import { HttpError, type Stream } from '@gregor/http'
import { errors } from '../core/errors.ts'
import type { Fields } from '../core/fields.ts'
import type { Version } from '../core/schema.ts'
import { contextOf } from '../core/subject.ts'
import type { ResolvedSchema } from '../registry.ts'
import { schemaFields, schemaText, versionFields } from './responses.ts'
import type { Call } from './call.ts'
import { type Endpoint, needs } from './endpoint.ts'

export const schemaEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/schemas',
    doc: 'Lists the versions of all subjects. Accepts the parameters `subjectPrefix`, `latestOnly` and `deleted`.',
    permission: needs.list,
    respond: listSchemas
  },
  {
    method: 'GET',
    path: '/schemas/types',
    doc: 'Lists the supported schema types.',
    permission: needs.nothing,
    respond: () => schemaTypes
  },
  {
    method: 'GET',
    path: '/schemas/ids/{id}',
    doc: 'Returns the schema with this id. Accepts the parameters `subject`, `format`, `fetchMaxId` and `includeSubjects`.',
    permission: needs.read,
    respond: (call) => schemaResponse(call, idIn(call))
  },
  {
    method: 'GET',
    path: '/schemas/ids/{id}/schema',
    doc: 'Returns only the text of the schema with this id.',
    permission: needs.read,
    respond: async (call) => schemaText(call, await schemaOf(call, idIn(call)))
  },
  {
    method: 'GET',
    path: '/schemas/ids/{id}/subjects',
    doc: 'Lists the subjects that use this id. Accepts the parameter `deleted`.',
    permission: needs.list,
    respond: async (call) => call.page(await subjectsOf(call, idIn(call)))
  },
  {
    method: 'GET',
    path: '/schemas/ids/{id}/versions',
    doc: 'Lists the subjects and versions that use this id. Accepts the parameter `deleted`.',
    permission: needs.list,
    respond: async (call) => call.page(await usesOfId(call)).map(({ subject, version }) => ({ subject, version }))
  },
  {
    method: 'GET',
    path: '/schemas/guids/{guid}',
    doc: 'Returns the schema with this GUID. Accepts the parameter `format`.',
    permission: needs.read,
    respond: (call) => schemaResponse(call, guidIn(call))
  },
  {
    method: 'GET',
    path: '/schemas/guids/{guid}/ids',
    doc: 'Lists the schema id that this GUID has in each context.',
    permission: needs.list,
    respond: listIds
  }
]

/** The list of all schemas can be as large as the registry, so it is streamed in chunks of about this length. */
const PART_LENGTH = 64 * 1024

function idIn({ request }: Call): SchemaTag {
  const text = request.param('id')
  if (!/^-?\d+$/.test(text)) throw new HttpError(404, 'HTTP 404 Not Found')
  return { id: Number(text) }
}

const guidIn = ({ request }: Call): SchemaTag => ({ guid: request.param('guid') })
const notFound = (tag: SchemaTag): Error => errors.noSchema('id' in tag ? tag.id : tag.guid)

async function schemaOf(call: Call, tag: SchemaTag): Promise<ResolvedSchema> {
  const found = await call.registry.schemaOf(call.caller, tag, call.inContext(call.text('subject')))
  if (found === undefined) throw notFound(tag)
  return found
}

async function schemaResponse(call: Call, tag: SchemaTag): Promise<Fields> {
  const found = await schemaOf(call, tag)
  const maxId = call.flag('fetchMaxId') ? (await call.state()).highestIds.get(contextOf(found.subject)) : undefined
  const subjects = call.flag('includeSubjects') ? await subjectsOf(call, tag) : undefined
  return { ...schemaFields(call, found), schema: await schemaText(call, found), maxId, subjects }
}

async function usesOf(call: Call, tag: SchemaTag): Promise<Version[]> {
  const uses = await call.registry.usesOf(call.caller, tag, call.inContext(call.text('subject')))
  if (uses.length === 0) throw notFound(tag)
  return uses
}

const usesOfId = async (call: Call): Promise<readonly Version[]> => call.listed(await usesOf(call, idIn(call)))

async function subjectsOf(call: Call, tag: SchemaTag): Promise<string[]> {
  return [...new Set(call.listed(await usesOf(call, tag)).map(({ subject }) => subject))]
}

async function listIds(call: Call): Promise<Fields[]> {
  const ids = new Map((await usesOf(call, guidIn(call))).map(({ subject, id }) => [contextOf(subject), id]))
  return call.page(Array.from(ids, ([context, id]) => ({ context, id })))
}

async function listSchemas(call: Call): Promise<Stream> {
  const state = await call.state()
  const from = call.flag('latestOnly') ? -1 : 0
  const versions = call.page(
    call.listedSubjects(state).flatMap((subject) => call.listed(state.versionsOf(subject)).slice(from))
  )
  return async ({ write }) => {
    let part = '['
    for (const [index, version] of versions.entries()) {
      part += (index === 0 ? '' : ',') + JSON.stringify(versionFields(call, version))
      if (part.length < PART_LENGTH) continue
      await write(part)
      await yieldToEventLoop(call.request.node)
      if (call.request.signal.aborted) return
      part = ''
    }
    await write(`${part}]`)
  }
}
