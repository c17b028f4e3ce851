import { type Answer, download, HttpError, type HttpRequest, rights } from '@gregor/http'
import { Fields } from '../fields.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { OpenedRecord } from './answers.ts'
import { TopicReader } from './read/topic-reader.ts'
import { readOptionsOf } from './view.ts'

function recordAsked(request: HttpRequest) {
  const place = { partition: request.param('partition'), offset: request.param('offset') }
  const fields = new Fields({ ...Object.fromEntries(request.query), ...place }, 'The query')
  const reader = new TopicReader(request, topicOf(request, rights.topic.read), { readAs: readOptionsOf(fields).readAs })
  return { fields, reader, partition: fields.integer('partition'), offset: fields.offset('offset') }
}

export function showRecord(request: HttpRequest): Promise<OpenedRecord> {
  const { reader, partition, offset } = recordAsked(request)
  return reader.open(partition, offset)
}

export async function downloadRecord(request: HttpRequest): Promise<Answer> {
  const { fields, reader, partition, offset } = recordAsked(request)
  const part = fields.oneOf('part', ['key', 'value', 'header'])
  const record = await reader.copy(partition, offset)
  const bytes = part === 'header' ? record.headers[fields.integer('index')]?.value : record[part]
  if (bytes == null) throw new HttpError(404, `This ${part} is null, so there is nothing to download.`)
  return download(bytes, `${request.param('topic').slice(0, 200)}-${partition}-${offset}-${part}.bin`)
}
