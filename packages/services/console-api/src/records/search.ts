import * as s from '@gregor/admin/schema'
import { type HttpResponse, eventStream, HttpError, type HttpRequest, permissions, type SendEvents } from '@gregor/http'
import { bodyOf, longText } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import { describeFilter } from './filter/describe.ts'
import type { FilterReading, ScanStop } from './responses.ts'
import { parseRange } from './read/range.ts'
import { Scan } from './read/scan.ts'
import { SLOTLESS_BYTES, slotOf } from './read/shared.ts'
import { TopicReader } from './read/topic-reader.ts'
import { filterOf, readOptionsOf, viewFields } from './view.ts'

const REPORT_EVERY_MS = 200

const input = s.object({
  ...viewFields,
  range: s.optional(longText),
  order: s.oneOf(['newest', 'oldest']),
  rowsMax: s.integer(undefined, { min: 1, max: 1000 }),
  bytesMax: s.integer(undefined, { min: 1, max: 16 * 2 ** 30 })
})

export async function search(request: HttpRequest): Promise<HttpResponse> {
  const topic = topicOf(request, permissions.topic.read)
  const { range = '', order, rowsMax, bytesMax, ...fields } = await bodyOf(request, input)
  const spans = parseRange(range).filter(({ partition }) => partition < topic.partitions.length)
  const sift = new TopicReader(request, topic, readOptionsOf(fields)).sifter(filterOf(fields))
  const scan = new Scan({ range: spans, order, rowsMax, bytesMax }, sift)
  const filter = describeFilter(filterOf(fields))
  if (filter?.problem !== undefined && (await endsWithoutMatch(scan))) throw new HttpError(400, filter.problem)
  return eventStream(request, (send) => drive(request, { scan, filter }, send))
}

/**
 * A filter that could not be parsed may still match as literal text. This function checks for such a match by scanning
 * a limited amount of data.
 */
async function endsWithoutMatch(scan: Scan): Promise<boolean> {
  while (!scan.hasMatch && scan.bytes <= SLOTLESS_BYTES) {
    const stop = await scan.step()
    if (stop !== undefined) return stop !== 'budget'
  }
  return false
}

interface Running {
  readonly scan: Scan
  readonly filter: FilterReading | undefined
}

async function drive(request: HttpRequest, { scan, filter }: Running, send: SendEvents): Promise<void> {
  const { node, signal } = request
  const slot = slotOf(request)
  const report = (stop?: ScanStop): Promise<void> => send({ data: JSON.stringify({ ...scan.report(stop), filter }) })
  let reportedMs = node.clock.monotonicMs()
  let stop: ScanStop | undefined
  try {
    while (stop === undefined && !signal.aborted) {
      if (node.clock.monotonicMs() - reportedMs >= REPORT_EVERY_MS) {
        await report()
        reportedMs = node.clock.monotonicMs()
      }
      stop = (await scan.step()) ?? slot.claim(scan.bytes)
    }
  } finally {
    slot.leave()
    // Send the final report even after a failure, so that the rows already found are not lost.
    await report(stop)
  }
}
