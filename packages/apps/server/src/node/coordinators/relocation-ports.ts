import { BrokerEpoch, BrokerId, LeaderEpoch } from '@gregor/base'
import type { ControllerClient } from '@gregor/controller'
import type { RelocationPorts } from '@gregor/coordinator'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { BrokerRequests } from '../broker-requests.ts'

/** This must exceed the time that a coordinator may spend waiting for its writes during a request. */
const DEADLINE_MS = 35_000

/**
 * After a migration, some of the state in an internal topic may be in the wrong partition. These ports let the topic's
 * coordinators move that state to the correct partition.
 */
export function relocationPorts(options: {
  readonly topic: string
  readonly image: MetadataImage
  readonly brokers: BrokerRequests
  readonly controller: Pick<ControllerClient, 'alterPartition'>
  readonly wasMigrated: boolean
}): RelocationPorts {
  const { topic, image, brokers, controller, wasMigrated } = options
  const partitionAt = (index: number) => image.topicByName(topic)?.partitions[index]
  return {
    wasMigrated,
    partition: partitionAt,
    ask: (broker, request) => brokers.askMisplacedState(BrokerId(broker), { topic, ...request }, DEADLINE_MS),
    async raiseLeaderEpoch(index, wanted) {
      const current = partitionAt(index)
      if (current === undefined) return
      const { topicId, partition, leaderEpoch, partitionEpoch } = current
      // The controller requires a valid ISR in every request, although this request does not change it.
      const isr = current.isr.map((brokerId) => ({ brokerId, brokerEpoch: BrokerEpoch(-1) }))
      const change = { topicId, partition, leaderEpoch, partitionEpoch, isr, leaderEpochMin: LeaderEpoch(wanted) }
      const [outcome] = await controller.alterPartition([change])
      if (outcome!.errorCode !== ErrorCode.NONE) throw new Error(errorInfo(outcome!.errorCode).name)
    }
  }
}
