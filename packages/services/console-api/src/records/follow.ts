import * as s from '@gregor/admin/schema'
import { leaderOffsets } from '@gregor/admin/topics'
import { logPlace } from '@gregor/client'
import { type HttpResponse, eventStream, HttpError, type HttpRequest, permissions } from '@gregor/http'
import { bodyOf, longText } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import { describeFilter } from './filter/describe.ts'
import type { TailProgress } from './responses.ts'
import { chosenPartitions, silenceNotes } from './jump.ts'
import { parsePositions } from './read/range.ts'
import { Tail, type TailRows } from './read/tail.ts'
import { TopicReader } from './read/topic-reader.ts'
import { filterOf, readOptionsOf, viewFields } from './view.ts'

/** The delay after each event that contains records. Events are limited in size, so this caps the row rate. */
const PAUSE_MS = 1000
const IDLE_PAUSE_MS = 300
const nothing: TailRows = { rows: [], notes: [], skipped: null }

export async function follow(request: HttpRequest): Promise<HttpResponse> {
  const { session, signal } = request
  const topic = topicOf(request, permissions.topic.read)
  const fields = await bodyOf(request, s.object({ ...viewFields, lastEventId: s.optional(longText) }))
  const options = readOptionsOf(fields)
  // The position can also be sent in the body, because the offsets of a thousand partitions do not fit in a header.
  const positions = parsePositions(request.headers['last-event-id'] ?? fields.lastEventId ?? '')
  const tail = new Tail(positions, new TopicReader(request, topic, options).sifter(filterOf(fields)))
  const filter = describeFilter(filterOf(fields))

  async function poll(): Promise<{ progress: TailRows | undefined; silence: string[] }> {
    const current = topicOf(request, permissions.topic.read)
    if (current.id !== topic.id) throw new HttpError(409, `Topic ${topic.name} was recreated. Reload the page.`)
    const partitions = chosenPartitions(current, fields)
    for (const { partition } of partitions) if (partition >= topic.partitions.length) tail.add(partition)
    const ends = await leaderOffsets(session.cluster, partitions, logPlace.latest, options)
    const progress = await tail.advance(new Map(Array.from(ends, ([{ partition }, { offset }]) => [partition, offset])))
    return { progress, silence: silenceNotes(partitions.filter((partition) => !ends.has(partition))) }
  }

  return eventStream(request, async (send) => {
    for (let reported: string | undefined; !signal.aborted;) {
      const { progress = nothing, silence } = await poll()
      const event: TailProgress = {
        ...progress,
        filter,
        coverage: tail.coverage,
        notes: [...silence, ...progress.notes]
      }
      if (progress !== nothing || reported !== silence.join()) await send({ id: tail.id, data: JSON.stringify(event) })
      reported = silence.join()
      await session.pause(progress === nothing ? IDLE_PAUSE_MS : PAUSE_MS, signal)
    }
  })
}
