import * as s from '@gregor/admin/schema'
import { framePayload, type Payload, readPayload, schemaHeaderOf, schemaHeaders } from '@gregor/data'
import { HttpError, type HttpRequest, permissions, topicConfigOf } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import { writeRecords } from '@gregor/rest'
import type { SchemaSource } from '@gregor/schemas'
import { bodyOf, long, longText } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { RecordPlace } from './responses.ts'
import { encodeText } from './encode.ts'

/** Extra space for field names, and for data that grows when it is encoded as text. */
const BODY_SPARE_BYTES = 1 << 20
const HEADERS_MAX = 1000
const SUGGESTIONS_MAX = 20

const datum = s.object({
  isNull: s.optional(s.boolean()),
  encoding: s.optional(s.oneOf(['text', 'json', 'hex', 'base64', 'schema'])),
  text: s.optional(longText),
  subject: s.optional(s.string()),
  schemaId: s.optional(s.id()),
  message: s.optional(longText),
  original: s.optional(longText),
  prefix: s.optional(longText)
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

interface NewRecord extends Pick<s.Infer<typeof input>, 'partition' | 'timestamp'> {
  key: Buffer | null
  value: Buffer | null
  headers: { key: string; value: Buffer | null }[]
}

interface SideDraft {
  readonly side: 'key' | 'value'
  readonly draft: Draft
}

export async function writeRecord(request: HttpRequest): Promise<RecordPlace> {
  const { name } = topicOf(request, permissions.topic.write)
  const fields = await bodyOf(request, input, topicConfigOf(request.node, name)['max.message.bytes'] + BODY_SPARE_BYTES)
  const { partition: chosen, timestamp } = fields
  const record: NewRecord = {
    key: null,
    value: null,
    headers: headersOf(fields.headers ?? []),
    partition: chosen,
    timestamp
  }
  for (const side of ['key', 'value'] as const) {
    const draft = fields[side]
    if (draft.encoding === 'schema' && draft.isNull !== true) await setBySchema(request, record, { side, draft })
    else record[side] = bytesOf(draft, `The ${side}`)
  }
  const written = (await writeRecords(request, name, [record]))[0]!
  if ('error' in written) throw written.error
  const { partition, offset } = written
  const details = `partition ${partition}, offset ${offset}`
  request.caller.changed({ operation: 'Produce', resource: `topic ${name}`, details })
  return { partition, offset: String(offset) }
}

function headersOf(drafts: readonly s.Infer<typeof header>[]): NewRecord['headers'] {
  if (drafts.length > HEADERS_MAX)
    throw new HttpError(400, `A record written from the console can have at most ${HEADERS_MAX} headers.`)
  return drafts.map(({ key = '', value }, index) => ({ key, value: bytesOf(value, `Header ${index + 1}`) }))
}

function bytesOf(draft: Draft, name: string): Buffer | null {
  if (draft.isNull === true) return null
  const { encoding } = draft
  if (encoding === undefined || encoding === 'schema') throw new HttpError(400, `${name} needs an encoding.`)
  const bytes = encodeText(draft.text ?? '', encoding)
  if (!bytes.ok) throw new HttpError(422, `${name} ${bytes.error}`)
  return bytes.value
}

/**
 * A copied record identifies its schema in the same way as the original record, unless the user chose another schema or
 * message type.
 */
async function setBySchema(request: HttpRequest, record: NewRecord, { side, draft }: SideDraft): Promise<void> {
  const schema = await schemaOf(request, draft, `The ${side}`)
  const payload = await encodeBySchema(request, schema, { side, draft })
  if (draft.prefix !== undefined && !draft.subject) {
    const copy = Buffer.concat([Buffer.from(draft.prefix, 'base64'), payload.bytes])
    const tag = schemaHeaderOf(record, side)
    const read = (draft.prefix === '') === (tag != null) ? readPayload(schema.source.type, copy, tag) : undefined
    record[side] = copy
    if (read !== undefined && read.indexes?.join() === payload.indexes?.join()) return
  }
  record[side] = framePayload(schema.id, payload)
  // Remove any schema header. Otherwise consumers would treat the schema id prefix as data.
  record.headers = record.headers.filter(({ key, value }) => key !== schemaHeaders[side] || value === null)
}

async function encodeBySchema(
  request: HttpRequest,
  schema: ResolvedSchema,
  { side, draft }: SideDraft
): Promise<Payload> {
  const { id, source } = schema
  const name = `The ${side}`
  const subject = `${request.param('topic')}-${side}`
  const ruleProblem = registryOf(request.node).whyNotWritable(schema, [subject])
  if (ruleProblem !== undefined) throw new HttpError(422, `${name} cannot be written with schema ${id}: ${ruleProblem}`)
  const options = { message: draft.message || undefined }
  const payload = (await registryOf(request.node).formats.encode(source, [draft.text ?? ''], options))[0]!
  if (payload.ok) return (await unchanged(request, draft, { source, payload: payload.value })) ?? payload.value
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
  const [text] = await registryOf(node).formats.decode(source, [original])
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
