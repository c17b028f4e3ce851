import * as s from '@gregor/admin/schema'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import { writeRecords } from '@gregor/rest'
import { framePayload, type Payload, type SchemaSource } from '@gregor/schemas'
import { bodyOf, long, longText } from '../input.ts'
import { configOf, topicOf } from '../topics/topic-of.ts'
import type { RecordPlace } from './responses.ts'
import { encodeText } from './encode.ts'

/** Extra space for field names, and for data that grows when it is encoded as text. */
const BODY_SPARE_BYTES = 1 << 20
const HEADERS_MAX = 1000
const SUGGESTIONS_MAX = 20
const keyName = 'The key'

const datum = s.object({
  isNull: s.optional(s.boolean()),
  encoding: s.optional(s.oneOf(['text', 'json', 'hex', 'base64', 'schema'])),
  text: s.optional(longText),
  subject: s.optional(s.string()),
  schemaId: s.optional(s.id()),
  message: s.optional(longText),
  original: s.optional(longText)
})
type Draft = s.Infer<typeof datum>

const header = s.object({ key: s.optional(longText), value: datum })
const input = s.object({
  key: datum,
  value: datum,
  headers: s.optional(s.array(header)),
  partition: s.optional(s.id()),
  timestamp: s.optional(long)
})

export async function writeRecord(request: HttpRequest): Promise<RecordPlace> {
  const { name } = topicOf(request, permissions.topic.write)
  const fields = await bodyOf(request, input, configOf(request.node, name)['max.message.bytes'] + BODY_SPARE_BYTES)
  const record = {
    key: await bytesOf(request, fields.key, keyName),
    value: await bytesOf(request, fields.value, 'The value'),
    headers: await headersOf(request, fields.headers ?? []),
    partition: fields.partition,
    timestamp: fields.timestamp
  }
  const written = (await writeRecords(request, name, [record]))[0]!
  if ('error' in written) throw written.error
  const { partition, offset } = written
  const details = `partition ${partition}, offset ${offset}`
  request.caller.changed({ operation: 'Produce', resource: `topic ${name}`, details })
  return { partition, offset: String(offset) }
}

async function headersOf(request: HttpRequest, drafts: readonly s.Infer<typeof header>[]) {
  if (drafts.length > HEADERS_MAX)
    throw new HttpError(400, `A record written from the console can have at most ${HEADERS_MAX} headers.`)
  const headers = []
  for (const [index, { key = '', value }] of drafts.entries()) {
    headers.push({ key, value: await bytesOf(request, value, `Header ${index + 1}`) })
  }
  return headers
}

async function bytesOf(request: HttpRequest, draft: Draft, name: string): Promise<Buffer | null> {
  if (draft.isNull === true) return null
  const { encoding } = draft
  if (encoding === undefined) throw new HttpError(400, `${name} needs an encoding.`)
  if (encoding === 'schema') return encodeBySchema(request, draft, name)
  const bytes = encodeText(draft.text ?? '', encoding)
  if (!bytes.ok) throw new HttpError(422, `${name} ${bytes.error}`)
  return bytes.value
}

async function encodeBySchema(request: HttpRequest, draft: Draft, name: string): Promise<Buffer> {
  const schema = await schemaOf(request, draft, name)
  const { id, source } = schema
  const subject = `${request.param('topic')}-${name === keyName ? 'key' : 'value'}`
  const ruleProblem = registryOf(request.node).whyNotWritable(schema, [subject])
  if (ruleProblem !== undefined) throw new HttpError(422, `${name} cannot be written with schema ${id}: ${ruleProblem}`)
  const options = { message: draft.message || undefined }
  const payload = (await registryOf(request.node).formats.encode(source, [draft.text ?? ''], options))[0]!
  if (payload.ok)
    return framePayload(id, (await unchanged(request, draft, { source, payload: payload.value })) ?? payload.value)
  const { kind, message } = payload.error
  throw kind === 'busy'
    ? new HttpError(503, message)
    : new HttpError(422, `${name} does not match schema ${id}: ${message}`)
}

/** Returns the original payload if the draft was not edited, because re-encoding could produce different bytes. */
async function unchanged(
  { node }: HttpRequest,
  draft: Draft,
  { source, payload }: { readonly source: SchemaSource; readonly payload: Payload }
): Promise<Payload | undefined> {
  if (draft.original === undefined) return undefined
  const original = { ...payload, bytes: Buffer.from(draft.original, 'base64') }
  const [text] = await registryOf(node).formats.decode(source, [original], { exact: true })
  return text?.ok === true && text.value === (draft.text ?? '') ? original : undefined
}

async function schemaOf({ node, caller, param }: HttpRequest, draft: Draft, name: string): Promise<ResolvedSchema> {
  const registry = registryOf(node)
  if (draft.subject) return registry.version(caller, draft.subject, 'latest')
  const { schemaId: id } = draft
  const found = id === undefined ? undefined : await registry.schemaInTopic(caller, { id }, param('topic'))
  if (found === undefined) throw new HttpError(422, `${name} needs a schema. Choose a subject.`)
  return found
}

/** Suggests subjects, shortest first. Searches all subjects, because a subject may be named after a record type. */
export async function suggestSubjects({ node, caller, query }: HttpRequest): Promise<string[]> {
  const search = (query.get('search') ?? '').toLowerCase()
  const subjects = (await registryOf(node).subjects(caller)).filter((subject) => subject.toLowerCase().includes(search))
  return subjects.toSorted((a, b) => a.length - b.length).slice(0, SUGGESTIONS_MAX)
}
