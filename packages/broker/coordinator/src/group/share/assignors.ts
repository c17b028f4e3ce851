import { type Assignment, assignmentOf, partitionsIn } from '../consumer/assignment.ts'
import { type AssignorMember, compareText } from '../consumer/assignors/assignor.ts'
import { spread } from './spread.ts'

export type ShareAssignorMember = Omit<AssignorMember, 'instanceId'>

/** Assigns each partition to at least one subscriber. The result does not depend on the order of the input. */
type ShareAssignor = (members: readonly ShareAssignorMember[], partitions: Assignment) => Map<string, Assignment>

/** A set of topics that have the same subscribers. */
interface Pool {
  readonly members: readonly ShareAssignorMember[]
  readonly partitions: Map<string, readonly number[]>
}

type Partition = readonly [topicId: string, partition: number]

/**
 * Kafka's "simple" assignor. Each partition is assigned to one member. If there are more members than partitions, each
 * member gets one partition. Balance takes priority over stickiness. Topics with different subscribers are assigned
 * separately.
 */
const assignSimply: ShareAssignor = (members, partitions) => {
  const given = new Map(members.map(({ memberId }): [string, Partition[]] => [memberId, []]))
  for (const pool of poolsOf(members, partitions)) {
    for (const [{ memberId }, partition] of pair(pool)) given.get(memberId)!.push(partition)
  }
  return new Map(
    Array.from(given, ([memberId, own]) => [
      memberId,
      assignmentOf(own.map(([topicId, partition]) => ({ topicId, partitions: [partition] })))
    ])
  )
}

function poolsOf(members: readonly ShareAssignorMember[], partitions: Assignment): Iterable<Pool> {
  const ordered = members.toSorted((left, right) => compareText(left.memberId, right.memberId))
  const pools = new Map<string, Pool>()
  for (const topicId of [...partitions.keys()].sort(compareText)) {
    const subscribes = ordered.map(({ topicIds }) => topicIds.has(topicId))
    if (!subscribes.includes(true)) continue
    const key = subscribes.map(Number).join('')
    const pool = pools.get(key) ?? { members: ordered.filter((_, index) => subscribes[index]), partitions: new Map() }
    pools.set(key, pool)
    pool.partitions.set(topicId, partitions.get(topicId)!)
  }
  return pools.values()
}

/**
 * Spreads the partitions across the members. If there are more members than partitions, spreads the members across the
 * partitions instead.
 */
function pair({ members, partitions: topics }: Pool): (readonly [ShareAssignorMember, Partition])[] {
  const partitions: readonly Partition[] = [...partitionsIn(topics)]
  const indexes = new Map(partitions.map((partition, index) => [partition.join(), index]))
  const had = members.map(({ previous }) =>
    [...partitionsIn(previous)].flatMap((partition) => indexes.get(partition.join()) ?? [])
  )
  if (members.length > partitions.length) {
    return spread(had, partitions.length).map((partition, member) => [members[member]!, partitions[partition]!])
  }
  const holders = partitions.map((): number[] => [])
  for (const [member, own] of had.entries()) for (const partition of own) holders[partition]!.push(member)
  return spread(holders, members.length).map((member, partition) => [members[member]!, partitions[partition]!])
}

/** Assigns every partition to every subscriber, so that an idle member can take over from a slow or dead member. */
const assignAll: ShareAssignor = (members, partitions) =>
  new Map(
    members.map(({ memberId, topicIds }) => [memberId, new Map([...partitions].filter(([id]) => topicIds.has(id)))])
  )

export const shareAssignors = { simple: assignSimply, all: assignAll } as const
export type ShareAssignorName = keyof typeof shareAssignors
