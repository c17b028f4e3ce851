import { fetchAt, KafkaError, retry } from '@gregor/client'
import { httpErrorOf, type HttpRequest } from '@gregor/http'
import type { FetchBatches } from './slices.ts'

/** Long enough for a leader election. */
const RETRY_TIMEOUT_MS = 4000

/** Creates a fetcher that uses the caller's permissions and quotas and follows leader changes. */
export function createFetcher({ session, signal }: HttpRequest, topic: string, readCommitted: boolean): FetchBatches {
  const fetchOnce: FetchBatches = async (partition, offset, bytesMax) => {
    const options = { bytesMax, readCommitted, skipDeleted: true }
    const position = { topic, partition, offset }
    const { records, logStartOffset, nextOffset } = await fetchAt(session.cluster, position, options)
    if (nextOffset > offset)
      return { bytes: records.bytes, batches: records.batches, startOffset: logStartOffset, nextOffset }
    throw new KafkaError(
      `${topic}-${partition} returned no records at offset ${offset} because of a quota or an open transaction`
    )
  }

  // Stop retrying after the first timeout. Otherwise a scan would wait again for each partition of a dead broker.
  let hasTimedOut = false
  const retryIf = (error: unknown): boolean => !hasTimedOut && httpErrorOf(error).status === 503
  const context = { ...session, retryTimeoutMs: RETRY_TIMEOUT_MS }
  return (...args) =>
    retry(context, () => fetchOnce(...args), { signal, retryIf }).catch((error: unknown) => {
      hasTimedOut ||= retryIf(error)
      throw error
    })
}
