import * as s from '@gregor/admin/schema'
import { eventStream, HttpError, type HttpRequest, type HttpResponse, permissions } from '@gregor/http'
import { bodyOf, longText } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import { csvHead } from './formats/csv.ts'
import { addCoverage, noCoverage } from './read/coverage.ts'
import { offsetsIn, parseRange } from './read/range.ts'
import { slotOf } from './read/shared.ts'
import { TopicReader } from './read/topic-reader.ts'
import type { SaveProgress } from './responses.ts'
import { filterOf, readOptionsOf, viewFields } from './view.ts'

const input = s.object({ ...viewFields, range: longText, format: s.oneOf(['jsonl', 'exact', 'csv', 'csv-semicolon']) })

const interruptions = {
  replaced: 'Nothing was saved, because you started another large search.',
  busy: 'Nothing was saved, because two other large searches are running on this broker. Try again later.'
}

/**
 * Streams a file of the matching records, ordered by partition and offset. The file is sent as events, so that the page
 * can distinguish a complete file from an interrupted one.
 */
export async function saveRecords(request: HttpRequest): Promise<HttpResponse> {
  const topic = topicOf(request, permissions.topic.read)
  const { range, format, ...fields } = await bodyOf(request, input)
  const spans = parseRange(range).toSorted((a, b) => a.partition - b.partition)
  const total = offsetsIn(spans)
  const reader = new TopicReader(request, topic, readOptionsOf(fields))
  const slot = slotOf(request)
  return eventStream(request, async (send) => {
    let [coverage, passed, bytes] = [noCoverage(), 0, 0]
    const report = (text: string, count: number): Promise<void> => {
      const progress: SaveProgress = { text, count, coverage, share: total === 0 ? 1 : passed / total }
      return send({ data: JSON.stringify(progress) })
    }
    await report(format.startsWith('csv') ? csvHead(format) : '', 0)
    try {
      for (const span of spans) {
        for (let { from } = span; from < span.to && !request.signal.aborted;) {
          const stop = slot.claim(bytes)
          if (stop !== undefined) throw new HttpError(409, interruptions[stop])
          const saved = await reader.save({ ...span, from }, filterOf(fields), format)
          coverage = addCoverage(coverage, saved.coverage)
          bytes += saved.bytes
          passed += saved.edge - from
          from = saved.edge
          await report(saved.rows.join(''), saved.rows.length)
        }
      }
    } finally {
      slot.leave()
    }
  })
}
