import * as s from '@gregor/admin/schema'
import { type HttpResponse, download, HttpError, type HttpRequest, permissions } from '@gregor/http'
import { inputOf, long, queryOf } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { OpenedRecord } from './responses.ts'
import { TopicReader } from './read/topic-reader.ts'
import { readOptionsOf, viewFields } from './view.ts'

function recordAsked(request: HttpRequest) {
  const place = { partition: request.param('partition'), offset: request.param('offset') }
  const fields = inputOf(s.object({ ...viewFields, partition: s.id(), offset: long }), {
    ...Object.fromEntries(request.query),
    ...place
  })
  const reader = new TopicReader(request, topicOf(request, permissions.topic.read), {
    readAs: readOptionsOf(fields).readAs
  })
  return { reader, partition: fields.partition, offset: fields.offset }
}

export function showRecord(request: HttpRequest): Promise<OpenedRecord> {
  const { reader, partition, offset } = recordAsked(request)
  return reader.open(partition, offset)
}

export async function downloadRecord(request: HttpRequest): Promise<HttpResponse> {
  const { reader, partition, offset } = recordAsked(request)
  const { part, index = 0 } = queryOf(
    request,
    s.object({ part: s.oneOf(['key', 'value', 'header']), index: s.optional(s.id()) })
  )
  const record = await reader.copy(partition, offset)
  const bytes = part === 'header' ? record.headers[index]?.value : record[part]
  if (bytes == null) throw new HttpError(404, `This ${part} is null, so there is nothing to download.`)
  return download(bytes, `${request.param('topic').slice(0, 200)}-${partition}-${offset}-${part}.bin`)
}
