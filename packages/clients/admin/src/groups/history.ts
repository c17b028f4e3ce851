import { count } from '@gregor/base/format'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { callAdminPort, urlWith } from '../admin-port.ts'

/** An event in a group, as its coordinator reports it. */
interface GroupEvent {
  readonly atMs: number
  readonly what: string
  readonly epoch: number
  readonly detail: string
  readonly member?: string
  readonly instance?: string | null
  readonly clientId?: string
  readonly clientHost?: string
  readonly partitions?: readonly {
    readonly topic: string
    readonly partition: number
    readonly committedOffset: number | null
  }[]
  readonly morePartitions?: number
}

export interface GroupHistory {
  readonly group: string
  readonly coordinator: number
  /** The coordinator remembers nothing before this time. */
  readonly sinceMs: number
  readonly events: readonly GroupEvent[]
  /** When each member last gave a sign of life. Earlier versions do not tell it. */
  readonly members?: readonly { readonly member: string; readonly heardAtMs: number }[]
}

/** `gregor groups describe GROUP... --history`. */
export async function describeHistories(session: Session, ids: readonly string[]): Promise<Report> {
  const groups: GroupHistory[] = []
  for (const id of new Set(ids)) groups.push(await historyOf(session, id))
  return { json: { groups }, text: groups.map(historyText).join('\n\n') }
}

async function historyOf(session: Session, group: string): Promise<GroupHistory> {
  const call = { runsOn: 'coordinator', group, url: urlWith('/groups/history', { group }) } as const
  const { body, nodeId } = await callAdminPort<Omit<GroupHistory, 'coordinator'>>(session, call)
  return { ...body, coordinator: nodeId }
}

/** One line for each event, oldest first. */
export function historyText({ group, coordinator, sinceMs, events }: GroupHistory): string {
  const since = new Date(sinceMs).toISOString()
  const head = `${group}: ${count(events.length, 'event')}; broker ${coordinator} coordinates it since ${since}`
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

/** `; had orders-0@17`: the partitions of the member with their committed offsets. */
function partitionsText({ partitions = [], morePartitions = 0 }: GroupEvent): string {
  if (partitions.length === 0) return ''
  const each = partitions.map(
    ({ topic, partition, committedOffset }) => `${topic}-${partition}@${committedOffset ?? 'none'}`
  )
  return `; had ${each.join(' ')}${morePartitions > 0 ? ` and ${morePartitions} more` : ''}`
}
