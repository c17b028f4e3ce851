import * as s from '@gregor/admin/schema'
import { letterOf } from '@gregor/admin/queues'
import { HttpError, httpErrorOf, type HttpRequest, permissions } from '@gregor/http'
import { writeRecords } from '@gregor/rest'
import { deadLetterGroups } from '../groups/redrive.ts'
import { bodyOf, long } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { ResentRecords } from './responses.ts'
import { TopicReader } from './read/topic-reader.ts'

const RECORDS_MAX = 1000

const input = s.object({
  to: s.name(),
  keepsPartition: s.optional(s.boolean()),
  records: s.optional(s.array(s.object({ partition: s.id(), offset: long })))
})

/**
 * Resends records unchanged, except that the timestamp is set to the current time. Records are sent one at a time in
 * offset order, and the first failure stops the request. This ensures that records with the same key are never
 * reordered.
 */
export async function resendRecords(request: HttpRequest): Promise<ResentRecords> {
  const source = topicOf(request, permissions.topic.read)
  const { to, keepsPartition = true, records = [] } = await bodyOf(request, input)
  const { name: target, partitions } = topicOf(request, permissions.topic.write, to)
  if (records.length === 0 || records.length > RECORDS_MAX)
    throw new HttpError(400, `Choose 1 to ${RECORDS_MAX} records.`)
  const places = records.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
  const highest = places.at(-1)!.partition
  if (keepsPartition && highest >= partitions.length)
    throw new HttpError(
      422,
      `Topic ${target} has no partition ${highest}, so nothing was resent. Turn off "Keep the original partition" to partition the records by key.`
    )
  const reader = new TopicReader(request, source)
  const groups = deadLetterGroups(request.node, source.name)
  for (const { partition, offset } of groups.length === 0 ? [] : places) {
    const record = { ...(await reader.copy(partition, offset)), offset, timestamp: 0 }
    const letter = letterOf({ topic: source.name, partition }, record)
    // A copy would leave the dead letter pending, so a later redrive would send the message a second time.
    if (letter && groups.includes(letter.group) && [source.name, letter.source.topic].includes(target))
      throw new HttpError(
        409,
        `Nothing was resent, because offset ${offset} of partition ${partition} is a dead letter of group ${letter.group}. Use Redrive, so that its message is sent only once.`
      )
  }
  let written = 0
  let failure: string | null = null
  try {
    for (const { partition, offset } of places) {
      const record = { ...(await reader.copy(partition, offset)), ...(keepsPartition && { partition }) }
      const outcome = (await writeRecords(request, target, [record]))[0]!
      if ('error' in outcome) throw outcome.error
      written++
    }
  } catch (error) {
    if (written === 0) throw error
    failure = httpErrorOf(error).message
  }
  const details = `resent ${written} from ${source.name}`
  request.caller.changed({ operation: 'Produce', resource: `topic ${target}`, details })
  const left = places.slice(written).map(({ partition, offset }) => ({ partition, offset: String(offset) }))
  return { written, failure, left }
}
