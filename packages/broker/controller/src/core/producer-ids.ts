import { ProducerId, type BrokerEpoch, type BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { refusal, type Outcome, type Refusal } from './outcome.ts'
import type { ControllerState } from './state.ts'

/** Once a cluster has had a link, it allocates producer ids from its own range of this size. */
export const PRODUCER_ID_RANGE = 2 ** 32

/** The size of a block of producer ids, as in Kafka. Unused ids are lost. */
const PRODUCER_ID_BLOCK_SIZE = 1000

export interface AllocateProducerIdsRequest {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
}

export type AllocateProducerIdsResponse =
  | { readonly ok: true; readonly first: ProducerId; readonly count: number }
  | { readonly ok: false; readonly refusal: Refusal }

export function allocateProducerIds(
  state: ControllerState,
  { brokerId, brokerEpoch }: AllocateProducerIdsRequest
): Outcome<AllocateProducerIdsResponse> {
  if (state.image.brokers.get(brokerId)?.epoch !== brokerEpoch) {
    const message = `Broker ${brokerId} is not registered with epoch ${brokerEpoch}`
    return { records: [], response: { ok: false, refusal: refusal(ErrorCode.STALE_BROKER_EPOCH, message) } }
  }
  const first = state.image.nextProducerId
  return {
    records: [{ type: 'producerIds', nextProducerId: first + PRODUCER_ID_BLOCK_SIZE }],
    response: { ok: true, first: ProducerId(first), count: PRODUCER_ID_BLOCK_SIZE }
  }
}
