import { onAbort, within } from '@gregor/base'
import { Producer } from '@gregor/client'
import { HttpError, type HttpRequest, type OpenSession } from '@gregor/http'
import { stateTopicOf } from '@gregor/jobs'
import { readStoredState, type StateRecord, type StoredState } from '../runtime/stored-offsets.ts'
import type { Connector } from './stored-connectors.ts'

const TIMEOUT_MS = 30_000

/**
 * Runs `work` with the broker's permissions. The routes have already checked the caller's permission for the connector,
 * which also covers its state topic and its group.
 */
export async function asBroker<Value>(
  { node, signal }: HttpRequest,
  work: (session: OpenSession) => Promise<Value>
): Promise<Value> {
  const session = node.self.openSession({ clientId: 'connect' })
  const forget = onAbort(signal, session.close)
  try {
    const done = await within(
      node.scheduler,
      TIMEOUT_MS,
      work(session).then((value) => ({ value }))
    )
    if (done === undefined)
      throw new HttpError(503, "The connector's offsets are not available. Try again, or run `gregor doctor`.")
    return done.value
  } finally {
    forget()
    session.close()
  }
}

export async function readState(request: HttpRequest, connector: Connector): Promise<StoredState> {
  const topic = stateTopicOf(connector)
  if (request.node.metadata.image.topicByName(topic) === undefined)
    return { offsets: [], topics: [], sinkState: new Map() }
  return asBroker(request, (session) => readStoredState(session, topic))
}

export function writeState(request: HttpRequest, connector: Connector, records: readonly StateRecord[]): Promise<void> {
  return asBroker(request, async (session) => {
    const producer = new Producer(session, { signal: session.stopping })
    const timestamp = session.clock.wallMs()
    for (const record of records) producer.append(stateTopicOf(connector), 0, { ...record, timestamp })
    await producer.flush()
  })
}
