import { KafkaError } from '@gregor/client'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import type { Session } from '../src/session.ts'

interface Broker {
  /** Returns the response to a request of the named API. */
  readonly respond: (api: string, request: never) => object
  readonly isReachable?: boolean
}

/** Returns a session whose cluster is one scripted broker. Its clock advances only during pauses. */
export function fakeSession({ respond, isReachable = true }: Broker): Session {
  let nowMs = 0
  const request = ({ name }: { name: string }, message: never) => Promise.resolve(respond(name, message))
  const served = new Map([[ShareGroupDescribeApi.key, { min: 1, max: 1 }]])
  const connection = { served, features: { 'share.version': 2 }, request }
  const connect = () => Promise.resolve(connection)
  const cluster = {
    request,
    any: connect,
    coordinator: connect,
    metadata: () => Promise.resolve({ topics: [] }),
    broker: () => (isReachable ? connect() : Promise.reject(new KafkaError('connection refused')))
  }
  return {
    cluster,
    clock: { monotonicMs: () => nowMs },
    pause: (delayMs: number) => Promise.resolve(void (nowMs += delayMs)),
    stopping: new AbortController().signal
  } as unknown as Session
}
