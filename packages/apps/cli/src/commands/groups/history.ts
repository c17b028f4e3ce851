import type { Session } from '@gregor/admin'
import { describeHistory, type GroupHistory } from '@gregor/admin/groups'
import { count } from '@gregor/base/format'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

type GroupEvent = GroupHistory['events'][number]

export async function history(session: Session, ids: readonly string[]): Promise<Report> {
  const groups: GroupHistory[] = []
  for (const id of new Set(ids)) groups.push(await describeHistory.run(session, { group: id }))
  return { json: { groups }, text: groups.map(historyText).join('\n\n') }
}

export function historyText({ group, coordinator, sinceMs, events }: GroupHistory): string {
  const since = new Date(sinceMs).toISOString()
  const head = `${group}: ${count(events.length, 'event')}; broker ${coordinator} has been its coordinator since ${since}`
  if (events.length === 0) return head
  const rows = events.map((event) => [
    new Date(event.atMs).toISOString(),
    event.epoch,
    event.what,
    memberText(event),
    `${event.detail}${partitionsText(event)}`
  ])
  return `${head}\n\n${table(['time', 'epoch', 'event', 'member', 'detail'], rows)}`
}

function memberText({ member, instance, clientHost }: GroupEvent): string | null {
  if (member === undefined) return null
  return `${member}${instance == null ? '' : ` (${instance})`} ${clientHost ?? ''}`.trimEnd()
}

/** Formats the member's partitions with their committed offsets, for example `; had orders-0@17`. */
function partitionsText({ partitions = [], morePartitions = 0 }: GroupEvent): string {
  if (partitions.length === 0) return ''
  const each = partitions.map(
    ({ topic, partition, committedOffset }) => `${topic}-${partition}@${committedOffset ?? 'none'}`
  )
  return `; had ${each.join(' ')}${morePartitions > 0 ? ` and ${morePartitions} more` : ''}`
}
