import type { GroupHistory } from '@gregor/admin/groups'
import { partitionText } from '@gregor/client'
import { type Caller, HttpError } from '@gregor/http'
import type { GroupEventRow } from './answers.ts'

const TIMEOUT_MS = 3000

/** Undefined when the coordinator does not tell it: the rest of a group's page is still worth showing. */
export async function historyAt(caller: Caller, coordinator: number, group: string): Promise<GroupHistory | undefined> {
  try {
    const url = `/groups/history?group=${encodeURIComponent(group)}`
    const { status, body } = await caller.askBroker(coordinator, { method: 'GET', url, timeoutMs: TIMEOUT_MS })
    return status === 200 ? (JSON.parse(body.toString()) as GroupHistory) : undefined
  } catch (error) {
    if (error instanceof HttpError) return undefined
    throw error
  }
}

/** Kafka writes the addresses of clients with a slash before them. */
export const hostText = (host: string): string => host.replace(/^\//, '')

/** Newest first. */
export function eventRows(
  { events }: Pick<GroupHistory, 'events'>,
  maySee: (topic: string) => boolean
): GroupEventRow[] {
  return events
    .toReversed()
    .map(({ atMs, what, epoch, detail, clientId = null, clientHost, partitions = [], morePartitions = 0 }) => {
      const shown = partitions.filter(({ topic }) => maySee(topic))
      const had = shown.map(
        (held) => partitionText(held) + (held.committedOffset === null ? '' : ` at ${held.committedOffset}`)
      )
      if (morePartitions > 0) had.push(`${morePartitions} more`)
      return { atMs, what, epoch, detail, clientId, host: clientHost === undefined ? null : hostText(clientHost), had }
    })
}
