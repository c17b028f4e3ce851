import type { BrokerEpoch, BrokerId } from '@gregor/base'
import {
  type BrokerRegistration,
  isUncheckedSinceRecovery,
  kinds,
  type MetadataRecord,
  recoveryIndex
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { LogEnds } from '@gregor/rpc'
import type { BrokerSession } from './broker-sessions.ts'
import { startShutdown, unfence } from './fencing.ts'
import { lastIndexOf, refusal, type Outcome, type Refusal } from './outcome.ts'
import { compareReplicas } from './quorum/compare-replicas.ts'
import type { ControllerState, OperationContext } from './state.ts'

export interface HeartbeatRequest {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  readonly appliedIndex: number
  readonly wantShutdown: boolean
  readonly lacksRoom: boolean
  readonly cordoned: boolean
  readonly logEnds?: LogEnds | undefined
}

export type HeartbeatResponse =
  | { readonly ok: true; readonly fenced: boolean; readonly mayShutDown: boolean }
  | { readonly ok: false; readonly refusal: Refusal }

/**
 * Extends the session, and unfences the broker once it has caught up. If the broker is shutting down, moves its
 * leaderships to other brokers.
 */
export function heartbeat(
  state: ControllerState,
  request: HeartbeatRequest,
  context: OperationContext
): Outcome<HeartbeatResponse> {
  const { brokerId, brokerEpoch, appliedIndex } = request
  const broker = state.image.brokers.get(brokerId)
  if (broker === undefined || broker.epoch !== brokerEpoch) {
    const message = `Broker ${brokerId} is not registered with epoch ${brokerEpoch}: it must register again`
    return { records: [], response: { ok: false, refusal: refusal(ErrorCode.STALE_BROKER_EPOCH, message) } }
  }
  const known = state.sessions.get(brokerId)
  const session = known?.epoch === brokerEpoch ? known : state.sessions.open(brokerId, brokerEpoch, context.nowMs)
  session.heardMs = context.nowMs
  session.appliedIndex = Math.max(session.appliedIndex, appliedIndex)
  session.lacksRoom = request.lacksRoom
  session.cordoned = request.cordoned
  if (broker.fenced && !request.wantShutdown && state.image.comparingReplicas.get() === true) {
    if (request.logEnds !== undefined) session.logEnds = { heardMs: context.nowMs, logs: request.logEnds.logs }
    return { records: compareReplicas(state, context.nowMs), response: { ok: true, fenced: true, mayShutDown: false } }
  }
  return request.wantShutdown ? shutDown(state, broker, session, context) : live(state, broker, session)
}

function live(state: ControllerState, broker: BrokerRegistration, session: BrokerSession): Outcome<HeartbeatResponse> {
  // If a broker kept running during a quorum recovery, its epoch is still an index in the old metadata log.
  const back =
    broker.fenced && session.appliedIndex >= session.catchUpIndex && session.appliedIndex >= recoveryIndex(state.image)
  const records = back ? unfence(state, broker) : []
  if (back && isUncheckedSinceRecovery(state.image, broker.id))
    records.push(kinds.recoveredDisks.record(`${broker.id}`, 'checked'))
  return { records, response: { ok: true, fenced: broker.fenced && !back, mayShutDown: false } }
}

/** A broker may stop once it has applied the metadata change that removes its last partition leadership. */
function shutDown(
  state: ControllerState,
  broker: BrokerRegistration,
  session: BrokerSession,
  context: OperationContext
): Outcome<HeartbeatResponse> {
  if (broker.fenced) return { records: [], response: { ok: true, fenced: true, mayShutDown: true } }
  if (broker.inControlledShutdown) {
    const mayShutDown = session.appliedIndex >= session.catchUpIndex
    return { records: [], response: { ok: true, fenced: false, mayShutDown } }
  }
  const records: MetadataRecord[] = startShutdown(state, broker)
  session.catchUpIndex = lastIndexOf(records, context)
  return { records, response: { ok: true, fenced: false, mayShutDown: false } }
}
