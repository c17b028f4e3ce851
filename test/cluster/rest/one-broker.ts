import { afterAll, beforeAll } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { Curl } from './client.ts'

/** The broker that is shared by all tests in a file. */
export let cluster: TestCluster
export let curl: Curl

export const quickGroups = {
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.consumer.heartbeat.interval.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '100'
}

export function withOneBroker(): void {
  beforeAll(async () => {
    cluster = await startTestCluster({
      brokers: 1,
      settings: { ...quickGroups, 'transaction.state.log.num.partitions': '1' }
    })
    curl = new Curl(cluster)
  }, 90_000)
  afterAll(() => cluster?.dispose(), 60_000)
}
