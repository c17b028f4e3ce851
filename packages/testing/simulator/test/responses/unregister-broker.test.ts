import { beforeAll, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { FullCluster } from './full-cluster.ts'

let full: FullCluster
beforeAll(async () => {
  full = await FullCluster.start()
}, 60_000)

const link = () => [...full.links.values()][0]!
const unregister = (brokerId: number) => full.live(() => link().request(UnregisterBrokerApi, 0, { brokerId }))

async function known(): Promise<number[]> {
  const request = { includeClusterAuthorizedOperations: false, includeFencedBrokers: true }
  const { brokers } = await full.live(() => link().request(DescribeClusterApi, 2, request))
  return brokers.map(({ brokerId }) => brokerId).toSorted((left, right) => left - right)
}

test('a broker cannot be unregistered while it has replicas, even if it is dead', async () => {
  expect((await unregister(1)).errorMessage).toContain('gregor brokers drain 1')
  const { errorCode, errorMessage } = await unregister(3)
  expect(errorCode).toBe(ErrorCode.INVALID_REQUEST)
  expect(errorMessage).toMatch(/^Broker 3 still has \d+ replicas/)
  expect(await known()).toEqual([1, 2, 3])
}, 60_000)
