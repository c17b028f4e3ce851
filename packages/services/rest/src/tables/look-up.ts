import { content, type HttpRequest, type HttpResponse, permissions, topicConfigOf } from '@gregor/http'
import { errors } from '../errors.ts'
import { type Fields, queryOf } from '../input/fields.ts'
import { decoderFor } from '../schemas/decoder.ts'
import { findTopic } from '../topics.ts'
import { formatOf } from '../v1/read-options.ts'
import { recordsAsJson } from '../v1/record-json.ts'
import { tables } from './tables.ts'

export async function lookUpKey(request: HttpRequest): Promise<HttpResponse> {
  const topic = request.param('topic')
  const query = queryOf(request).only(['after', 'encoding', 'format'])
  const [key, after, format] = [keyOf(request, query), query.long('after'), formatOf(query)]
  await checkTable(request, topic)
  const table = await request.node.part(tables).of(topic)
  const record = await table.find(key, after, request.signal)
  if (record === undefined) throw errors.noKey(`Topic ${topic} has no record with this key.`)
  if (record.value === null)
    throw errors.noKey(`This key was deleted at offset ${record.offset} of ${topic}-${record.partition}.`)
  const [text] = await recordsAsJson(decoderFor(request), [{ ...record, topic }], format)
  return content('application/json', text!)
}

function keyOf({ param }: HttpRequest, query: Fields): Buffer {
  const text = param('key')
  if (query.choice('encoding', ['text', 'base64']) !== 'base64') return Buffer.from(text)
  if (!/^[\w+/-]*={0,2}$/.test(text) || text.length % 4 === 1) throw errors.malformed('The key is not valid base64.')
  return Buffer.from(text, 'base64')
}

/** All callers share one copy of the table, which the broker reads with its own permissions. */
async function checkTable({ caller, node, session }: HttpRequest, topic: string): Promise<void> {
  caller.require(permissions.topic.read, topic)
  if (node.metadata.image.topicByName(topic) === undefined) {
    await findTopic(session, topic)
    throw errors.unavailable(`Topic ${topic} is still being created. Try again.`)
  }
  if (topic.startsWith('__')) throw errors.invalid(`Topic ${topic} is internal, so it cannot be read by key.`)
  if (!topicConfigOf(node, topic)['cleanup.policy'].includes('compact'))
    throw errors.invalid(
      `Topic ${topic} is not compacted, so it cannot be read by key. Set cleanup.policy=compact, or read its records at /v1/topics/${topic}.`
    )
}
