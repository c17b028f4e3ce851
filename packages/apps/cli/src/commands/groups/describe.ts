import type { ResultOf, Session } from '@gregor/admin'
import { describeGroup, type GroupMember, type PartitionLag, type StreamsWithLag } from '@gregor/admin/groups'
import { type Finding, some } from '@gregor/admin/health'
import { count, duration, sentence } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { list, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

type Group = ResultOf<typeof describeGroup>

export async function describe(session: Session, ids: readonly string[]): Promise<Report> {
  const groups: Group[] = []
  for (const group of new Set(ids)) groups.push(await describeGroup.run(session, { group }))
  return { json: { groups }, text: groups.map(groupText).join('\n\n') }
}

function groupText(group: Group): string {
  const { id, state, type, protocol, members, partitions } = group
  const parts = [
    `${id}: ${state}, ${type}${protocol === '' ? '' : `, ${protocol}`}, ${count(members.length, 'member')}, ${partitions.length === 0 ? 'no offsets' : `lag ${totalText(group)}`}`
  ]
  if (members.length > 0) parts.push(membersTable(members))
  if (group.type !== 'share' && group.streams?.subtopologies.some(({ tasks }) => tasks.length > 0))
    parts.push(tasksTable(group.streams))
  if (partitions.length > 0) parts.push(partitionsTable(group))
  const notes =
    group.type === 'share' ? [] : [...(group.findings ?? []).map(findingText), ...notesOn(id, group.partitions)]
  if (notes.length > 0) parts.push(notes.join('\n'))
  return parts.join('\n\n')
}

function totalText({ totalLag, isComplete, isUpperBound }: Group): string {
  if (isComplete) return `${isUpperBound ? 'up to ' : ''}${totalLag}`
  return isUpperBound || totalLag === 0 ? 'unknown' : `at least ${totalLag}`
}

export function notesOn(id: string, partitions: readonly PartitionLag[]): string[] {
  const note = (matches: (at: PartitionLag) => unknown, text: (names: string) => string): string[] => {
    const found = partitions.filter(matches)
    return found.length === 0 ? [] : [text(some(found.map(partitionText)))]
  }
  const groupWord = /^\w[\w.-]*$/.test(id) ? id : 'GROUP'
  const dropped = new Set(partitions.filter((at) => at.isUnsubscribed).map(({ topic }) => topic))
  return [
    ...note(
      (at) => at.endOffset === null && !at.isUnsubscribed,
      (names) => `No leader responded for ${names}, so the lag there is unknown. Run \`gregor doctor\` to see why.`
    ),
    ...note(
      (at) => at.committedOffset === null && !at.isUpperBound && at.lag,
      (names) =>
        `No offset has been committed in ${names}. The lag is measured from the position at which the consumer started.`
    ),
    ...note(
      (at) => at.committedOffset === null && at.isUpperBound,
      (names) =>
        `No offset has been committed in ${names}. The actual lag is smaller if the consumer starts at the latest offset.`
    ),
    ...note(
      (at) => at.committedOffset !== null && at.countedFrom !== undefined,
      (names) => `The committed offset is beyond the end of ${names}, so the consumer applies its auto.offset.reset.`
    ),
    ...note(
      (at) => at.expired,
      (names) => `Records in ${names} were deleted before the group read them.`
    ),
    ...Array.from(
      dropped,
      (topic) =>
        `The group no longer subscribes to ${topic}. To delete these offsets, run \`gregor groups delete-offsets --topic ${topic} ${groupWord}\`.`
    )
  ]
}

function membersTable(members: readonly GroupMember[]): string {
  return table(
    ['member', 'client', 'host', 'partitions'],
    members.map(({ id, clientId, host, assignment }) => [
      id,
      clientId,
      host,
      assignment.map(({ topic, partitions }) => `${topic}:${list(partitions)}`).join(' ')
    ])
  )
}

const findingText = ({ what, todo }: Finding): string => `${sentence(what)} ${sentence(todo)}`

/** Tasks are named as in the application's log: the subtopology, an underscore and the partition. */
function tasksTable({ subtopologies }: StreamsWithLag): string {
  return table(
    ['task', 'lag', 'active', 'standby', 'warm-up'],
    subtopologies.flatMap(({ id, tasks }) =>
      tasks.map(({ partition, lag, isUpperBound, active, standbys, warmups }) => [
        `${id}_${partition}`,
        isUpperBound && lag ? `up to ${lag}` : lag,
        active,
        standbys.join(' ') || null,
        warmups.join(' ') || null
      ])
    )
  )
}

function partitionsTable(group: Group): string {
  if (group.type === 'share')
    return table(
      ['topic', 'partition', 'start', 'end', 'lag', 'behind by', 'members'],
      group.partitions.map((at) => [
        at.topic,
        at.partition,
        at.startOffset,
        at.endOffset,
        at.lag,
        ageText(at),
        at.members.length
      ])
    )
  return table(
    ['topic', 'partition', 'committed', 'end', 'lag', 'behind by', 'member'],
    group.partitions.map(({ endOffset, stableOffset, ...at }) => {
      const end = stableOffset === endOffset ? endOffset : `${endOffset ?? '-'} (stable ${stableOffset ?? '-'})`
      const [lag, age] = [at.lag, ageText(at)].map((value) => (at.isUpperBound && value ? `up to ${value}` : value))
      return [at.topic, at.partition, at.committedOffset, end, lag ?? null, age ?? null, at.member]
    })
  )
}

const ageText = ({ lagSeconds }: { readonly lagSeconds: number | null }): string | null =>
  lagSeconds === null ? null : duration(lagSeconds * 1000)
