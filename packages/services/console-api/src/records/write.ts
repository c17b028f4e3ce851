import { HttpError, type HttpRequest, rights } from '@gregor/http'
import { registryOf, type ResolvedSchema } from '@gregor/registry'
import { writeRecords } from '@gregor/rest'
import { framePayload, type Payload, type SchemaSource } from '@gregor/schemas'
import { Fields } from '../fields.ts'
import { configOf, topicOf } from '../topics/topic-of.ts'
import type { RecordPlace } from './answers.ts'
import { encodeText } from './encode.ts'

/** Extra space for field names, and for text that is longer than the bytes it encodes. */
const BODY_SPARE_BYTES = 1 << 20
const HEADERS_MAX = 1000
const SUGGESTIONS_MAX = 20
const keyName = 'The key'

/** Writes the record submitted from the form. */
export async function writeRecord(request: HttpRequest): Promise<RecordPlace> {
  const { name } = topicOf(request, rights.topic.write)
  const fields = await Fields.of(request, configOf(request.node, name)['max.message.bytes'] + BODY_SPARE_BYTES)
  const record = {
    key: await bytesOf(request, fields.object('key'), keyName),
    value: await bytesOf(request, fields.object('value'), 'The value'),
    headers: await headersOf(request, fields.objects('headers')),
    ...(fields.has('partition') && { partition: fields.integer('partition') }),
    ...(fields.has('timestamp') && { timestamp: fields.offset('timestamp') })
  }
  const written = (await writeRecords(request, name, [record]))[0]!
  if ('error' in written) throw written.error
  const { partition, offset } = written
  request.caller.changed({
    operation: 'Produce',
    resource: `topic ${name}`,
    details: `partition ${partition}, offset ${offset}`
  })
  return { partition, offset: String(offset) }
}

async function headersOf(
  request: HttpRequest,
  drafts: readonly Fields[]
): Promise<{ key: string; value: Buffer | null }[]> {
  if (drafts.length > HEADERS_MAX)
    throw new HttpError(400, `A record written from the console can have at most ${HEADERS_MAX} headers.`)
  const headers = []
  for (const [index, draft] of drafts.entries()) {
    headers.push({
      key: draft.anyText('key'),
      value: await bytesOf(request, draft.object('value'), `Header ${index + 1}`)
    })
  }
  return headers
}

async function bytesOf(request: HttpRequest, draft: Fields, name: string): Promise<Buffer | null> {
  if (draft.flag('isNull')) return null
  const encoding = draft.oneOf('encoding', ['text', 'json', 'hex', 'base64', 'schema'])
  if (encoding === 'schema') return encodeBySchema(request, draft, name)
  const bytes = encodeText(draft.anyText('text'), encoding)
  if (!bytes.ok) throw new HttpError(422, `${name} ${bytes.error}`)
  return bytes.value
}

async function encodeBySchema(request: HttpRequest, draft: Fields, name: string): Promise<Buffer> {
  const schema = await schemaOf(request, draft, name)
  const { id, source } = schema
  const subject = `${request.param('topic')}-${name === keyName ? 'key' : 'value'}`
  const ruleProblem = registryOf(request.node).whyNotWritable(schema, [subject])
  if (ruleProblem !== undefined) throw new HttpError(422, `${name} cannot be written with schema ${id}: ${ruleProblem}`)
  const options = { message: draft.anyText('message') || undefined }
  const payload = (await registryOf(request.node).formats.encode(source, [draft.anyText('text')], options))[0]!
  if (payload.ok)
    return framePayload(id, (await unchanged(request, draft, { source, payload: payload.value })) ?? payload.value)
  const { kind, message } = payload.error
  throw kind === 'busy'
    ? new HttpError(503, message)
    : new HttpError(422, `${name} does not match schema ${id}: ${message}`)
}

/**
 * Returns the original payload if the draft was not edited. Another producer may have encoded the same value
 * differently.
 */
async function unchanged(
  { node }: HttpRequest,
  draft: Fields,
  { source, payload }: { readonly source: SchemaSource; readonly payload: Payload }
): Promise<Payload | undefined> {
  if (!draft.has('original')) return undefined
  const original = { ...payload, bytes: Buffer.from(draft.anyText('original'), 'base64') }
  const [text] = await registryOf(node).formats.decode(source, [original], { exact: true })
  return text?.ok === true && text.value === draft.anyText('text') ? original : undefined
}

async function schemaOf({ node, caller, param }: HttpRequest, draft: Fields, name: string): Promise<ResolvedSchema> {
  const registry = registryOf(node)
  if (draft.anyText('subject') !== '') return registry.version(caller, draft.text('subject'), 'latest')
  const found = draft.has('schemaId')
    ? await registry.schemaInTopic(caller, { id: draft.integer('schemaId') }, param('topic'))
    : undefined
  if (found === undefined) throw new HttpError(422, `${name} needs a schema. Choose a subject.`)
  return found
}

/**
 * Suggests a few subjects for the form, shortest first. All subjects are candidates, because a subject may be named
 * after a record type rather than the topic.
 */
export async function suggestSubjects({ node, caller, query }: HttpRequest): Promise<string[]> {
  const search = (query.get('search') ?? '').toLowerCase()
  const subjects = (await registryOf(node).subjects(caller)).filter((subject) => subject.toLowerCase().includes(search))
  return subjects.toSorted((a, b) => a.length - b.length).slice(0, SUGGESTIONS_MAX)
}
