import { pause } from '@gregor/base'
import { Cluster, type Connection } from '@gregor/client'
import type { HttpNode, HttpRequest, Part } from '@gregor/http'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { RETRY_TIMEOUT_MS } from '@gregor/runtime'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

/**
 * If a wait is no longer than this, the clock advances automatically. For a longer wait, the test must advance the
 * clock.
 */
const BACKOFF_MS = 100

/** Handles all requests except Metadata. */
type Serve = (apiKey: number, message: never, broker: number) => unknown

/**
 * Creates a request in a fake cluster that has brokers 1 and 2 and a topic `t`. A backoff advances the clock instead of
 * waiting. The test may modify `leaders`.
 */
export function fakeRequest(leaders: readonly number[], serve: Serve) {
  const time = new ManualTime()
  const brokers = [1, 2].map((id) => ({ nodeId: id, host: 'broker', port: id }))
  const metadata = () => {
    const partitions = leaders.map((leaderId, partitionIndex) => ({ leaderId, partitionIndex }))
    return { brokers, topics: [{ name: 't', topicId: 'id', errorCode: ErrorCode.NONE, partitions }] }
  }
  const dial = async ({ port }: { readonly port: number }) => {
    const request = async ({ key }: { key: number }, message: never) =>
      key === ApiKey.Metadata ? metadata() : serve(key, message, port)
    return { open: true, request, close() {} } as unknown as Connection
  }
  const openSession = () => {
    const stop = new AbortController()
    return {
      cluster: new Cluster({ bootstrap: brokers, dial }),
      clock: time,
      pause: async (delayMs: number, until?: AbortSignal) =>
        delayMs <= BACKOFF_MS ? time.advance(delayMs) : pause(time, delayMs, until),
      stopping: stop.signal,
      retryTimeoutMs: RETRY_TIMEOUT_MS,
      close: () => stop.abort()
    }
  }
  const parts = new Map<Part<unknown>, unknown>()
  const node = {
    clock: time,
    scheduler: time,
    random: { int: () => 0 },
    config: { values: { 'gregor.memory.max.bytes': 1 << 29 } },
    part: (part: Part<unknown>): unknown => parts.get(part) ?? parts.set(part, part.open(node)).get(part)
  } as unknown as HttpNode
  const request = {
    node,
    session: openSession(),
    caller: { openSession, require() {} },
    signal: new AbortController().signal
  }
  return { request: request as unknown as HttpRequest, time }
}
