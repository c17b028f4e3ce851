import * as s from '@gregor/admin/schema'
import { type HttpResponse, eventStream, type HttpRequest, permissions, type SendEvents } from '@gregor/http'
import { bodyOf, longText } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { ScanStop } from './responses.ts'
import { parseRange } from './read/range.ts'
import { Scan } from './read/scan.ts'
import { shared } from './read/shared.ts'
import { TopicReader } from './read/topic-reader.ts'
import { filterOf, readOptionsOf, viewFields } from './view.ts'

const REPORT_EVERY_MS = 200
/** A scan needs a slot only after it has read this many bytes, so browsing never waits for other users' searches. */
const SLOTLESS_BYTES = 8 << 20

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
  return eventStream(request, (send) => drive(request, scan, send))
}

async function drive({ node, caller, signal }: HttpRequest, scan: Scan, send: SendEvents): Promise<void> {
  const { slots } = node.part(shared)
  // Without authentication, users can only be distinguished by their address.
  const user = caller.principal === 'User:ANONYMOUS' ? caller.address : caller.principal
  let reportedMs = node.clock.monotonicMs()
  let stop: ScanStop | undefined
  try {
    while (stop === undefined && !signal.aborted) {
      if (node.clock.monotonicMs() - reportedMs >= REPORT_EVERY_MS) {
        await send({ data: JSON.stringify(scan.report()) })
        reportedMs = node.clock.monotonicMs()
      }
      stop = (await scan.step()) ?? (scan.bytes > SLOTLESS_BYTES ? slots.claim(user, scan) : undefined)
    }
  } finally {
    slots.leave(user, scan)
    // Send the final report even after a failure, so that the rows already found are not lost.
    await send({ data: JSON.stringify(scan.report(stop)) })
  }
}
