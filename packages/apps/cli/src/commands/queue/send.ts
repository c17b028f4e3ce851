import { Readable } from 'node:stream'
import { parseSearchTime } from '@gregor/admin'
import { partitionsOfQueue, whyDelayIsTooLong } from '@gregor/admin/queues'
import { time } from '@gregor/base/format'
import { InvalidInputError, LongLineError } from '@gregor/client'
import { CommandError } from '../../errors.ts'
import { produce, type ProduceOptions } from '../produce/produce.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import type { Report } from '../../report.ts'

/** Durations are in milliseconds. */
interface Schedule {
  readonly delay?: number
  readonly deliverAt?: string
  readonly expiresIn?: number
  readonly expiresAt?: string
}

export type SendOptions = Omit<ProduceOptions, 'acks' | 'headersAt'> & Schedule

export async function sendMessages(
  session: TerminalSession,
  topic: string,
  messages: readonly string[],
  options: SendOptions
): Promise<Report> {
  const nowMs = session.clock.wallMs()
  const headersAt = timeHeaders(options, nowMs)
  await partitionsOfQueue(session.cluster, topic)
  const dueMs = moment(options.deliverAt, options.delay)?.(nowMs) ?? nowMs
  const problem = await whyDelayIsTooLong(session, topic, dueMs - nowMs)
  if (problem !== undefined) throw new CommandError(problem)
  const lines = messages.length === 0 ? session.lines : asLines(messages)
  return produce({ ...session, lines }, topic, { ...options, acks: 'all', headersAt })
}

/** Each argument is one message, even if it contains line breaks. */
const asLines =
  (messages: readonly string[]): TerminalSession['lines'] =>
  (bytesMax) => {
    const lines = messages.map((message) => Buffer.from(message))
    const long = lines.findIndex(({ length }) => length > bytesMax)
    if (long >= 0) throw new LongLineError(long + 1, bytesMax)
    return Readable.from([lines])
  }

/**
 * Each message's delay starts when the message is read, because standard input may stay open for days. Throws an
 * InvalidInputError if the messages would expire before they are delivered.
 */
export function timeHeaders(schedule: Schedule, startMs: number): (nowMs: number) => [string, string][] {
  const deliveryMs = moment(schedule.deliverAt, schedule.delay)
  const expiryMs = moment(schedule.expiresAt, schedule.expiresIn)
  if (expiryMs !== undefined && expiryMs(startMs) <= Math.max(startMs, deliveryMs?.(startMs) ?? 0))
    throw new InvalidInputError(`the messages would expire at ${time(expiryMs(startMs))}, before they can be delivered`)
  return (nowMs) => {
    const headers: [string, string][] = []
    if (deliveryMs !== undefined) headers.push(['deliver-at', String(deliveryMs(nowMs))])
    if (expiryMs !== undefined) headers.push(['expires-at', String(expiryMs(nowMs))])
    return headers
  }
}

function moment(at: string | undefined, afterMs: number | undefined): ((nowMs: number) => number) | undefined {
  if (at === undefined) return afterMs === undefined ? undefined : (nowMs) => nowMs + afterMs
  const atMs = parseSearchTime(at)
  // Brokers do not accept times before 1970.
  return () => Math.max(0, atMs)
}
