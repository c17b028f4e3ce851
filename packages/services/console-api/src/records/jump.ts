import * as s from '@gregor/admin/schema'
import { leaderOffsets } from '@gregor/admin/topics'
import { count } from '@gregor/base/format'
import { logPlace } from '@gregor/client'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import type { PartitionImage, TopicImage } from '@gregor/metadata'
import { bodyOf, long } from '../input.ts'
import { topicOf } from '../topics/topic-of.ts'
import type { RecordRange } from './responses.ts'
import { rangeText } from './read/range.ts'
import { readOptionsOf, type View, viewFields } from './view.ts'

/** Resolves a starting point (an offset, a time or the entire topic) to a fixed offset range. */
export async function jump(request: HttpRequest): Promise<RecordRange> {
  const fields = await bodyOf(request, s.object({ ...viewFields, offset: s.optional(long), timeMs: s.optional(long) }))
  const partitions = chosenPartitions(topicOf(request, permissions.topic.read), fields)
  const { cluster } = request.session
  const { offset = 0, timeMs: time = logPlace.earliest } = fields
  // The order of these reads ensures that the two end offsets differ only if a transaction is open.
  const written = await leaderOffsets(cluster, partitions, logPlace.latest)
  const ends = await leaderOffsets(cluster, partitions, logPlace.latest, readOptionsOf(fields))
  const starts = await leaderOffsets(cluster, partitions, time)
  const responded = partitions.filter((partition) => starts.has(partition) && ends.has(partition))
  const range = responded.map((partition) => {
    const [start, to] = [starts.get(partition)!.offset, ends.get(partition)!.offset]
    return { partition: partition.partition, from: start < 0 ? to : Math.max(start, offset), to }
  })
  const held = responded.filter((partition) => (written.get(partition)?.offset ?? 0) > ends.get(partition)!.offset)
  const heldNote = `An open transaction is hiding the newest records of ${namesOf(held)}. Select "Include uncommitted" to see them.`
  const silent = partitions.filter((partition) => !starts.has(partition) || !ends.has(partition))
  return { range: rangeText(range), notes: [...silenceNotes(silent), ...(held.length > 0 ? [heldNote] : [])] }
}

export const silenceNotes = (silent: readonly PartitionImage[]): string[] =>
  silent.length === 0 ? [] : [`No leader responded for ${namesOf(silent)}, so records may be missing.`]

function namesOf(partitions: readonly PartitionImage[]): string {
  if (partitions.length > 5) return count(partitions.length, 'partition')
  return partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(', ')
}

/** A key does not narrow the choice: producers partition differently, and adding partitions moves most keys. */
export function chosenPartitions({ name, partitions }: TopicImage, view: View): readonly PartitionImage[] {
  const index = view.partition
  if (index === undefined) return partitions
  const chosen = partitions[index]
  if (chosen !== undefined) return [chosen]
  throw new HttpError(
    404,
    `Topic ${name} has no partition ${index}. Valid partitions are 0 to ${partitions.length - 1}.`
  )
}
