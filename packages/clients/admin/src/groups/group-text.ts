import { count } from '@gregor/base/format'
import { list, table } from '../format/table.ts'
import type { GroupMember, GroupState } from './state.ts'

/** A headline, the members, and the table of the partitions if there are any. */
export function groupText(
  group: GroupState & { readonly partitions: readonly unknown[]; readonly totalLag: number },
  partitionsTable: string
): string {
  const { id, state, type, protocol, members, partitions, totalLag } = group
  const parts = [
    `${id}: ${state}, ${type}${protocol === '' ? '' : `, ${protocol}`}, ${count(members.length, 'member')}, lag ${totalLag}`
  ]
  if (members.length > 0) parts.push(membersTable(members))
  if (partitions.length > 0) parts.push(partitionsTable)
  return parts.join('\n\n')
}

function membersTable(members: readonly GroupMember[]): string {
  return table(
    ['member', 'client', 'host', 'has'],
    members.map(({ id, clientId, host, assignment }) => [
      id,
      clientId,
      host,
      assignment.map(({ topic, partitions }) => `${topic}:${list(partitions)}`).join(' ')
    ])
  )
}
