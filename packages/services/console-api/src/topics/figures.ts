import { leaderOffsets } from '@gregor/admin/topics'
import { logPlace } from '@gregor/client'
import { type HttpRequest, type Part, permissions } from '@gregor/http'
import type { PartitionImage, TopicImage } from '@gregor/metadata'
import { digits } from '../groups/lag-total.ts'
import { groupLags, readersByTopic } from '../groups/lags.ts'
import { type Activity, nextActivity } from './activity.ts'
import type { TopicFigures, TopicFiguresList } from './responses.ts'
import { sizesOf } from './sizes.ts'

/** The special ListOffsets timestamp that requests the record with the largest timestamp (KIP-734). */
const LARGEST_TIMESTAMP = -3
/** A leader can process this many partitions in a few milliseconds. */
const PARTITIONS_AT_ONCE = 250

const activities: Part<WeakMap<PartitionImage, Activity>> = { open: () => new WeakMap() }

type Measured = Partial<Activity> & { readonly bytes: number | undefined }

export async function topicFigures(request: HttpRequest, topics: readonly TopicImage[]): Promise<TopicFiguresList> {
  const all = topics.flatMap(({ partitions }) => partitions)
  const [measured, { groups, missing }] = await Promise.all([measureAll(request, all), groupLags(request)])
  const readers = readersByTopic(groups)
  const none = missing.length === 0 ? [] : null
  const figuresOf = ({ name, partitions }: TopicImage): TopicFigures => {
    const own = (figure: keyof Measured) => partitions.map((partition) => measured.get(partition)?.[figure])
    return {
      name,
      bytes: combined(own('bytes'), (a, b) => a + b),
      recordsPerSecond: combined(own('recordsPerSecond'), (a, b) => a + b),
      lastWriteMs: combined(own('lastWriteMs'), (a, b) => Math.max(a, b)),
      groups: readers.get(name)?.map(({ group, lag, bound }) => ({ group, lag: digits(lag), bound })) ?? none
    }
  }
  return { topics: topics.map(figuresOf), denied: { bytes: request.caller.lacks(permissions.cluster.describe) } }
}

function combined(figures: readonly (number | undefined)[], combine: (a: number, b: number) => number): number | null {
  return figures.length > 0 && figures.every((figure) => figure !== undefined) ? figures.reduce(combine) : null
}

async function measureAll(
  request: HttpRequest,
  all: readonly PartitionImage[]
): Promise<Map<PartitionImage, Measured>> {
  const measured = new Map<PartitionImage, Measured>()
  for (let first = 0; first < all.length && !request.signal.aborted; first += PARTITIONS_AT_ONCE) {
    const partitions = all.slice(first, first + PARTITIONS_AT_ONCE)
    const [active, sizes] = await Promise.all([activitiesOf(request, partitions), sizesOf(request, partitions)])
    for (const partition of partitions)
      measured.set(partition, { ...active.get(partition), bytes: sizes(partition.leader, partition) })
    // Yield explicitly, because requests within this broker may complete without returning to the event loop.
    await request.session.pause(1)
  }
  return measured
}

async function activitiesOf(
  { node, session }: HttpRequest,
  partitions: readonly PartitionImage[]
): Promise<Map<PartitionImage, Activity>> {
  const known = node.part(activities)
  const ends = await leaderOffsets(session.cluster, partitions, logPlace.latest)
  const nowMs = node.clock.monotonicMs()
  const active = new Map(
    Array.from(ends, ([partition, { offset }]) => [partition, nextActivity(known.get(partition), offset, nowMs)])
  )
  const moved = [...active.keys()].filter((partition) => active.get(partition)!.lastWriteMs === undefined)
  for (const [partition, { timestamp }] of await leaderOffsets(session.cluster, moved, LARGEST_TIMESTAMP)) {
    active.set(partition, { ...active.get(partition)!, lastWriteMs: timestamp })
  }
  for (const [partition, activity] of active) known.set(partition, activity)
  return active
}
