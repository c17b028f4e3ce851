import { within } from '@gregor/base'
import { HttpError, type HttpRequest } from '@gregor/http'
import { jobsOf, openStateTopic } from '@gregor/jobs'
import { readStoredState, type StateRecord, type StoredState } from '../runtime/stored-offsets.ts'
import type { Connector } from './stored-connectors.ts'

const TIMEOUT_MS = 30_000

/** Limits the wait for a connector's offsets. `work` should end with the request. */
export async function inTime<Value>({ node }: HttpRequest, work: Promise<Value>): Promise<Value> {
  const boxed = work.then((value) => ({ value }))
  const done = await within(node.scheduler, TIMEOUT_MS, boxed)
  if (done !== undefined) return done.value
  throw new HttpError(503, "The connector's offsets are not available. Try again, or run `gregor doctor`.")
}

/** The routes have already checked the caller's permission for the connector, which also covers its state topic. */
export function readState(request: HttpRequest, connector: Connector): Promise<StoredState> {
  const { node, signal } = request
  return readStoredState((visit) => inTime(request, openStateTopic(node, connector).replay(visit, { signal })))
}

export function writeState(request: HttpRequest, connector: Connector, records: readonly StateRecord[]): Promise<void> {
  jobsOf(request.node).refuseCopy(connector.name)
  return inTime(request, openStateTopic(request.node, connector).append(records, request.signal))
}
