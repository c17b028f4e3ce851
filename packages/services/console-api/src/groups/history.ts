import type { Session } from '@gregor/admin'
import { describeHistory, type GroupHistory } from '@gregor/admin/groups'
import { KafkaError, partitionText } from '@gregor/client'
import type { GroupEventRow } from './responses.ts'

/** Returns undefined on failure, because the rest of the group's page is still useful. */
export const historyOf = (session: Session, group: string): Promise<GroupHistory | undefined> =>
  describeHistory.run(session, { group }).catch((error: unknown) => {
    if (error instanceof KafkaError) return undefined
    throw error
  })

/** Kafka prefixes client addresses with a slash. */
export const hostText = (host: string): string => host.replace(/^\//, '')

/** Returns the events newest first. */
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
