import { BrokerId } from '@gregor/base'
import type { MetadataRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  UnregisterBrokerRequest,
  UnregisterBrokerResponseInput
} from '@gregor/protocol/messages/unregister-broker'
import { isDraining, stopDraining } from '../draining.ts'
import type { Outcome } from '../outcome.ts'
import { openVacancy } from '../quorum/vacancies.ts'
import type { ControllerState } from '../state.ts'

/**
 * UnregisterBroker (64): removes a broker that will not come back. Unlike Kafka, Gregor rejects the request while the
 * broker has replicas, because the affected partitions would silently lose a replica.
 */
export function unregisterBroker(
  state: ControllerState,
  { brokerId }: UnregisterBrokerRequest
): Outcome<UnregisterBrokerResponseInput> {
  const broker = state.image.brokers.get(BrokerId(brokerId))
  if (broker === undefined) {
    return failure(ErrorCode.BROKER_ID_NOT_REGISTERED, `Broker ID ${brokerId} is not currently registered`)
  }
  const [first, ...others] = state.image.partitionsOf(broker.id)
  if (first !== undefined) {
    const count = others.length + 1
    const replicas = `${count} ${count === 1 ? 'replica' : 'replicas'}`
    const advice = `Move them to other brokers first: gregor brokers drain ${brokerId}`
    return failure(
      ErrorCode.INVALID_REQUEST,
      `Broker ${brokerId} still has ${replicas} (for example, ${first.topic}-${first.partition}). ${advice}`
    )
  }
  if (!broker.fenced) {
    const why = 'it would register again immediately. Stop it first'
    return failure(ErrorCode.INVALID_REQUEST, `Broker ${brokerId} is running, and ${why}`)
  }
  const forget: MetadataRecord = { type: 'unregisterBroker', brokerId: broker.id, brokerEpoch: broker.epoch }
  const records = [...openVacancy(state.image, broker.id), forget]
  return {
    // Stop the drain, so that it does not apply to a new broker that reuses this id.
    records: isDraining(state.image, broker.id) ? [stopDraining(broker.id), ...records] : records,
    response: { errorCode: ErrorCode.NONE, errorMessage: null }
  }
}

function failure(errorCode: number, errorMessage: string): Outcome<UnregisterBrokerResponseInput> {
  return { records: [], response: { errorCode, errorMessage } }
}
