import type { ResultOf, Session } from '@gregor/admin'
import { describeGroup, type GroupMember } from '@gregor/admin/groups'
import { count, duration } from '@gregor/base/format'
import { list, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

type Group = ResultOf<typeof describeGroup>

export async function describe(session: Session, ids: readonly string[]): Promise<Report> {
  const groups: Group[] = []
  for (const group of new Set(ids)) groups.push(await describeGroup.run(session, { group }))
  return { json: { groups }, text: groups.map(groupText).join('\n\n') }
}

function groupText(group: Group): string {
  const { id, state, type, protocol, members, partitions, totalLag } = group
  const parts = [
    `${id}: ${state}, ${type}${protocol === '' ? '' : `, ${protocol}`}, ${count(members.length, 'member')}, lag ${totalLag}`
  ]
  if (members.length > 0) parts.push(membersTable(members))
  if (partitions.length > 0) parts.push(partitionsTable(group))
  return parts.join('\n\n')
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
      return [at.topic, at.partition, at.committedOffset, end, at.lag, ageText(at), at.member]
    })
  )
}

const ageText = ({ lagSeconds }: { readonly lagSeconds: number | null }): string | null =>
  lagSeconds === null ? null : duration(lagSeconds * 1000)
