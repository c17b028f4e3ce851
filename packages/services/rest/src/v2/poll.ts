import { partitionText } from '@gregor/client'
import type { HttpRequest } from '@gregor/http'
import { RETRY_TIMEOUT_MS } from '@gregor/runtime'
import { errors } from '../errors.ts'
import { queryOf } from '../input/fields.ts'
import type { HttpConsumer } from '../reading/http-consumer.ts'
import type { Format } from './media-types.ts'
import { Page } from './page.ts'

export const TIMEOUT_MS_DEFAULT = 1000
export const TIMEOUT_MS_MAX = 60_000
/** How long the request waits for more records after the first ones arrive. Other leaders may respond more slowly. */
const LINGER_MS = 100

export interface PollOptions {
  readonly format: Format
  /** The default if the request has no timeout. */
  readonly timeoutMs: number
  /** The response is delayed until the total size of the keys and values reaches this limit or the timeout expires. */
  readonly bytesMin: number
  readonly signal: AbortSignal
  /** Called before each poll while the response is still empty. The assignment can change only during this call. */
  readonly prepare?: () => Promise<void> | undefined
}

/** Returns the next records as a JSON array. Afterward, the consumer is positioned just past the last record. */
export async function poll(request: HttpRequest, consumer: HttpConsumer, options: PollOptions): Promise<string> {
  const { clock } = request.node
  const { signal } = options
  const { timeoutMs, bytesMax } = limitsOf(request, options)
  const page = new Page(request, options.format, bytesMax)
  const deadline = clock.monotonicMs() + timeoutMs
  let endMs = deadline
  try {
    do {
      if (page.isEmpty) await options.prepare?.()
      const waitMs = Math.max(page.isEmpty ? LINGER_MS : 0, endMs - clock.monotonicMs())
      const records = await consumer.next({ waitMs, signal }, { bytes: bytesMax - page.bytes })
      await page.fill(records, consumer)
      if (records.length > 0 && page.bytes >= options.bytesMin)
        endMs = Math.min(deadline, clock.monotonicMs() + LINGER_MS)
    } while (!page.isFull && !signal.aborted && clock.monotonicMs() < endMs)
  } catch (error) {
    // Return the records that were read before the failure. If the failure persists, the next read reports it.
    if (page.isEmpty) throw error
  }
  if (!signal.aborted) return page.text
  consumer.unread(page.firsts)
  return '[]'
}

/**
 * Polls a consumer that has a single partition. Clients take an empty response to mean that they have reached the end
 * of the partition. This function therefore keeps waiting after the timeout if the consumer has not reached the offset
 * that `endOf` returns.
 */
export async function pollPartition(
  request: HttpRequest,
  consumer: HttpConsumer,
  options: PollOptions & { readonly endOf: () => Promise<number> }
): Promise<string> {
  const { clock } = request.node
  // This is longer than the consumer's retry timeout, so that the more informative storage error is reported first.
  const deadline = clock.monotonicMs() + 2 * RETRY_TIMEOUT_MS
  let end: number | undefined
  for (;;) {
    const text = await poll(request, consumer, options)
    if (text !== '[]' || options.signal.aborted) return text
    const position = consumer.positions[0]!
    if (position.offset >= (end ??= await options.endOf())) return text
    if (clock.monotonicMs() < deadline) continue
    const name = partitionText(position)
    throw errors.unavailable(
      `The records at offset ${position.offset} of ${name} did not arrive in time. Try again, or run \`gregor why ${name}\`.`
    )
  }
}

function limitsOf(request: HttpRequest, options: PollOptions): { timeoutMs: number; bytesMax: number } {
  const query = queryOf(request)
  const [timeout = -1, bytes = -1] = ['timeout', 'max_bytes'].map((name) =>
    query.integer(name, { min: -1, max: Infinity })
  )
  return {
    timeoutMs: Math.min(timeout < 0 ? options.timeoutMs : timeout, TIMEOUT_MS_MAX),
    bytesMax: bytes > 0 ? bytes : Infinity
  }
}
