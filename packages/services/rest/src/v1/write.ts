import { isUtf8 } from 'node:buffer'
import { schemaHeaderOf } from '@gregor/data'
import { type HttpResponse, type HttpRequest, json, unmarkedBody } from '@gregor/http'
import { errors } from '../errors.ts'
import { type Fields, queryOf, requireJson } from '../input/fields.ts'
import { Encoder } from '../schemas/encoder.ts'
import { partitionOf } from '../topics.ts'
import { type OutgoingRecord, TopicWriter } from '../writing/topic-writer.ts'
import { LineEncoder } from './line-encoder.ts'
import { checkDelay, scheduleHeaders, scheduleParameters } from './schedule.ts'
import { writeLines } from './write-lines.ts'

const linesTypes = new Set(['application/x-ndjson', 'application/ndjson', 'application/jsonl'])
const parameters = ['key', 'partition', 'timestamp', 'header', 'schema', ...scheduleParameters]

export async function writeTopic(request: HttpRequest): Promise<HttpResponse> {
  const hasLines = linesTypes.has(request.contentType)
  const query = queryOf(request).only([...parameters, hasLines ? 'lines' : 'tombstone'])
  const writer = await TopicWriter.open(request, request.param('topic'))
  const common = commonFields(request, query)
  if (common.partition !== undefined) partitionOf(writer.topic, common.partition)
  await checkDelay(request, query)
  const encoder = await encoderFor(request, query)
  if (hasLines)
    return writeLines(request, {
      writer,
      encoder: new LineEncoder(request, encoder),
      common,
      lines: query.choice('lines', ['values', 'records']) ?? 'values'
    })
  const body = await request.body(writer.recordBytesMax)
  const isTombstone = query.flag('tombstone') === true
  if (isTombstone && body.length > 0) throw errors.malformed('A tombstone has no value. Send an empty body.')
  const value = isTombstone ? null : await valueOf(request, body, { encoder, header: schemaHeaderOf(common, 'value') })
  const result = (await writer.write([{ ...common, value }]))[0]!
  if ('error' in result) throw result.error
  return json({ partition: result.partition, offset: result.offset })
}

async function valueOf(
  { contentType }: HttpRequest,
  sent: Buffer,
  { encoder, header }: { readonly encoder: Encoder | undefined; readonly header: Uint8Array | undefined }
): Promise<Buffer | null> {
  const isJson = contentType === 'application/json'
  if (!isJson && encoder === undefined) return sent
  // The byte order mark is not stored, because many JSON parsers reject it.
  const body = await unmarkedBody(sent)
  if (isJson) requireJson(body)
  if (encoder === undefined) return body
  if (!isUtf8(body)) throw errors.malformed('The body is not valid UTF-8, so it is not JSON.')
  const [value = null] = await encoder.encodeOrFail([{ text: body.toString(), header }], () => 'The body')
  return value
}

function commonFields(request: HttpRequest, query: Fields): Omit<OutgoingRecord, 'value'> {
  const key = request.query.get('key')
  const headers = request.query.getAll('header').map((header) => {
    const colon = header.indexOf(':')
    if (colon < 0) throw query.wrong('header', 'a name and a value, such as header=source:web')
    return { key: header.slice(0, colon), value: Buffer.from(header.slice(colon + 1)) }
  })
  return {
    key: key === null ? null : Buffer.from(key),
    partition: query.integer('partition'),
    timestamp: query.time('timestamp'),
    headers: [...headers, ...scheduleHeaders(query, request.node.clock.wallMs())]
  }
}

async function encoderFor(request: HttpRequest, query: Fields): Promise<Encoder | undefined> {
  const schema = query.text('schema')
  if (schema === undefined) return undefined
  if (!/^(latest|\d{1,9})$/.test(schema)) throw query.wrong('schema', 'latest, or the id of a schema')
  return Encoder.find(request, { field: 'value', id: schema === 'latest' ? undefined : Number(schema) })
}
