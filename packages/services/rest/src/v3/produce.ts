import { yieldToEventLoop } from '@gregor/base'
import {
  type HttpResponse,
  content,
  errorBody,
  HttpError,
  type HttpRequest,
  json,
  jsonCost,
  type Route,
  unmarkedChunks
} from '@gregor/http'
import { errors, RestCode, restErrorOf } from '../errors.ts'
import { Fields, parsed, parsedBody } from '../input/fields.ts'
import { TopicWriter } from '../writing/topic-writer.ts'
import { countedStream, RECORD_BYTES } from '../input/counted-stream.ts'
import { documentsOf } from '../input/documents.ts'
import { produceEach } from './produce-each.ts'
import { batchedRecord, streamedRecord } from './record-request.ts'
import { clusterRoute } from './resources.ts'

const ENTRIES_MAX = 10
/** A body below this size gets a single, immediate response and does not count toward the broker's stream limit. */
const STREAMED_BYTES_MIN = 16 << 10

const route = (name: string, doc: string, handle: (request: HttpRequest) => Promise<HttpResponse>): Route =>
  clusterRoute({ method: 'POST', path: `/topics/{topic}/${name}`, doc, permission: 'Write on the topic' }, handle)

export const v3ProduceRoutes: readonly Route[] = [
  route(
    'records',
    'Writes a stream of records from the request body. Returns a result for each record as soon as it is written.',
    produceStream
  ),
  route('records:batch', `Writes up to ${ENTRIES_MAX} \`entries\`.`, produceBatch)
]

async function produceStream(request: HttpRequest): Promise<HttpResponse> {
  const responses = responseLines(request, await TopicWriter.open(request, request.param('topic')))
  if (Number(request.headers['content-length']) < STREAMED_BYTES_MIN) {
    let text = ''
    for await (const lines of responses) text += lines
    return content('application/json', text)
  }
  return content('application/json', async ({ write }) => {
    for await (const lines of responses) await write(lines)
  })
}

async function* responseLines(request: HttpRequest, writer: TopicWriter): AsyncGenerator<string> {
  try {
    const batches = countedStream(request, (chunks) => documentsOf(unmarkedChunks(chunks), writer.recordBytesMax))
    for await (const documents of batches) {
      if (request.signal.aborted)
        throw errors.unavailable('The broker is shutting down. Resend unacknowledged records to another broker.')
      const cost = documents.reduce((sum, bytes) => sum + RECORD_BYTES + jsonCost(bytes), 0)
      await request.memory.take(cost)
      const parsers = documents.map((bytes) => () => streamedRecord(parsed(bytes, 'The record'), writer.topic.name))
      yield (await produceEach(request, writer, parsers)).map(lineOf).join('')
      request.memory.release(cost)
      await yieldToEventLoop(request.node)
    }
  } catch (error) {
    yield lineOf(restErrorOf(error))
  }
}

const lineOf = (outcome: object): string =>
  `${JSON.stringify(outcome instanceof HttpError ? errorBody(outcome) : { error_code: 200, ...outcome })}\r\n`

async function produceBatch(request: HttpRequest): Promise<HttpResponse> {
  const writer = await TopicWriter.open(request, request.param('topic'))
  const body = new Fields(await parsedBody(request, writer.recordBytesMax), RestCode.malformed)
  const entries = body.objects('entries') ?? []
  if (entries.length === 0 || entries.length > ENTRIES_MAX)
    throw body.wrong(
      'entries',
      `a list of 1 to ${ENTRIES_MAX} records. The same path without :batch accepts any number of records`
    )
  const ids = entries.map((entry) => entry.text('id') ?? entry.missing('id'))
  if (new Set(ids).size < ids.length) throw body.wrong('entries', 'records with unique ids')
  const parsers = entries.map((entry) => () => batchedRecord(entry))
  const outcomes = await produceEach(request, writer, parsers)
  const successes: object[] = []
  const failures: object[] = []
  for (const [index, outcome] of outcomes.entries())
    if (outcome instanceof HttpError) failures.push({ id: ids[index], ...errorBody(outcome) })
    else successes.push({ id: ids[index], ...outcome })
  return json({ successes, failures }, { status: 207 })
}
