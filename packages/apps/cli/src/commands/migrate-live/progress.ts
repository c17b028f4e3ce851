import { committedOffsets, type ListedGroup, offsetsByPartition, withCoordinator } from '@gregor/admin/groups'
import { type Cluster, type CommittedOffset, partitionText, type TopicPartition } from '@gregor/client'
import type { KafkaTopic } from './left-behind.ts'
import { copyName, positionsTopic } from './mirror-file.ts'
import { isNothingLeft, mirrorPositions, offsetMap } from './positions.ts'
import { hasMembers, type Sides } from './running-groups.ts'

export interface TopicProgress {
  readonly name: string
  readonly partitions: number
  readonly missingPartitions: number
  /** The number of Kafka offsets that may not have been copied yet, including markers, aborted records and gaps. */
  readonly behind: number
}

export interface GroupProgress {
  readonly id: string
  readonly runsInKafka: boolean
  readonly runsInGregor: boolean
  /** The number of partitions in which the group has an offset in Kafka but not in Gregor. */
  readonly missingOffsets: number
  readonly lagInKafka: number
  readonly lagInGregor: number
}

export interface Progress {
  readonly topics: readonly TopicProgress[]
  readonly groups: readonly GroupProgress[]
}

type Offsets = ReadonlyMap<string, number>

export interface Inventory {
  readonly topics: readonly KafkaTopic[]
  readonly groups: readonly ListedGroup[]
  /** The partition count of each topic in Gregor. */
  readonly copies: ReadonlyMap<string, number>
  readonly gregorGroups: readonly ListedGroup[]
}

const partitionsOf = (topic: string, length: number): TopicPartition[] =>
  Array.from({ length }, (_, partition) => ({ topic, partition }))

/** Offsets differ between the clusters, so progress is measured with MirrorMaker's own source offsets. */
export async function mirrorProgress(sides: Sides, inventory: Inventory): Promise<Progress> {
  const { kafka, gregor } = sides
  const { copies } = inventory
  const originals = inventory.topics.flatMap(({ name, partitions }) => partitionsOf(name, partitions))
  // Read the positions before the end offsets, so that a record that arrives in between is treated as not yet copied.
  const positions = await mirrorPositions(gregor, copies.get(positionsTopic) ?? 0)
  const starts = await offsetMap(kafka, originals, 'earliest')
  const ends = await offsetMap(kafka, originals, 'latest')
  const topics: TopicProgress[] = []
  for (const { name, partitions } of inventory.topics) {
    let behind = 0
    for (const partition of partitionsOf(name, partitions)) {
      const key = partitionText(partition)
      const [start, end, position] = [starts.get(key)!, ends.get(key)!, positions.get(key) ?? 0]
      // If the position is past the end offset, it belongs to a deleted topic that had the same name.
      const offset = position > end ? start : Math.max(start, position)
      if (offset < end && !(await isNothingLeft(kafka, { ...partition, offset }, end))) behind += end - offset
    }
    const missingPartitions = Math.max(0, partitions - (copies.get(copyName(name)) ?? 0))
    topics.push({ name, partitions, missingPartitions, behind })
  }
  return { topics, groups: await groupsProgress(sides, inventory, { starts, ends }) }
}

async function groupsProgress(
  sides: Sides,
  { topics, groups, copies, gregorGroups }: Inventory,
  { starts, ends }: { readonly starts: Offsets; readonly ends: Offsets }
): Promise<GroupProgress[]> {
  const { kafka, gregor } = sides
  const committedIn = (cluster: Cluster, id: string): Promise<CommittedOffset[]> =>
    withCoordinator({ ...sides, cluster }, id, (coordinator) => committedOffsets(coordinator, id))
  const copied = topics.flatMap(({ name }) => partitionsOf(copyName(name), copies.get(copyName(name)) ?? 0))
  const copyEnds = await offsetMap(gregor, copied, 'latest')
  const hasRecords = (key: string): boolean => ends.get(key) !== starts.get(key)
  const found: GroupProgress[] = []
  for (const { id, state } of groups) {
    const all = await committedIn(kafka, id)
    const inKafka = all.filter((offset) => hasRecords(partitionText(offset)))
    if (inKafka.length === 0) continue
    const twin = gregorGroups.find((group) => group.id === id)
    const inGregor = twin === undefined ? [] : await committedIn(gregor, id)
    const translated = offsetsByPartition(inGregor)
    const missing = inKafka.filter(
      (at) => at.offset > starts.get(partitionText(at))! && !translated.has(partitionText(copyOf(at)))
    )
    // A group that has no offset starts at the first record.
    const resumed = inKafka.map(copyOf).map((at) => ({ ...at, offset: translated.get(partitionText(at)) ?? 0 }))
    found.push({
      id,
      runsInKafka: hasMembers(state),
      runsInGregor: twin !== undefined && hasMembers(twin.state),
      missingOffsets: missing.length,
      lagInKafka: lagBefore(ends, inKafka),
      lagInGregor: lagBefore(copyEnds, resumed)
    })
  }
  return found
}

const copyOf = ({ topic, partition }: TopicPartition): TopicPartition => ({ topic: copyName(topic), partition })

const lagBefore = (ends: Offsets, offsets: readonly CommittedOffset[]): number =>
  offsets.reduce((sum, at) => sum + Math.max(0, (ends.get(partitionText(at)) ?? 0) - at.offset), 0)
