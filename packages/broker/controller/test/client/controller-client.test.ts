import { expect, test } from '@jest/globals'
import { BrokerEpoch, BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { RetryingControllerClient } from '../../src/client/controller-client.ts'
import { LeaderTracker } from '../../src/client/leader-tracker.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

test('a request that exceeds the inter-broker message size is rejected before it is sent', async () => {
  const never = (): never => {
    throw new Error('nobody is to be asked')
  }
  const client = new RetryingControllerClient({
    nodeId: BrokerId(1),
    brokerEpoch: () => BrokerEpoch(1),
    leader: new LeaderTracker({ after: never, defer: never }, () => BrokerId(2)),
    term: never,
    linkTo: never,
    suspectLeader: never,
    random: seededRandom(),
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
    requestTimeoutMs: 1000
  })
  const configs = [{ name: 'retention.ms', configOperation: 0, value: '1'.repeat(64 * 1024 * 1024) }]
  const request = { resources: [{ resourceType: 2, resourceName: 'orders', configs }], validateOnly: false }
  const options = { timeoutMs: 1000, from: { principal: '', clientId: '' } }
  await expect(client.forward(IncrementalAlterConfigsApi, 1, request, options)).rejects.toMatchObject({
    code: ErrorCode.POLICY_VIOLATION,
    message: expect.stringContaining('split it')
  })
})
