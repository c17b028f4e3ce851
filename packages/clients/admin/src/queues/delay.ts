import { duration } from '@gregor/base/format'
import type { Session } from '../session.ts'
import { retentionMsOf } from './queue.ts'

/** Skips the check if the topic's configs are unreadable. The leader then dead-letters jobs that exceed the limit. */
export async function whyDelayIsTooLong(
  { cluster }: Session,
  topic: string,
  delayMs: number
): Promise<string | undefined> {
  if (delayMs <= 0) return undefined
  const keptMs = await retentionMsOf(cluster, topic)
  if (delayMs <= keptMs) return undefined
  return `the delay of ${duration(delayMs)} is longer than the retention of ${topic} (${duration(keptMs)}), so the jobs would be deleted before they are due; raise the retention with \`gregor configs set topic ${topic} retention.ms=…\``
}
