import { duration } from '@gregor/base/format'
import type { Session } from '../session.ts'
import { retentionMsOf } from './queue.ts'

/**
 * The check is skipped if the topic's configs cannot be read. If a message's delay then turns out to exceed the limit,
 * the leader dead-letters the message.
 */
export async function whyDelayIsTooLong(
  { cluster }: Session,
  topic: string,
  delayMs: number
): Promise<string | undefined> {
  if (delayMs <= 0) return undefined
  const keptMs = await retentionMsOf(cluster, topic)
  if (delayMs <= keptMs) return undefined
  return `the delay of ${duration(delayMs)} is longer than the retention of ${topic} (${duration(keptMs)}), so the messages would be deleted before they are due; raise the retention with \`gregor configs set topic ${topic} retention.ms=…\``
}
