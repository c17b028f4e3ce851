import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { failOverUnderLoad } from '../support/brokers/busy-failover.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'

let source: TestCluster
let standby: TestCluster
beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 1 }).then((cluster) => (source = cluster)),
    startTestCluster({ brokers: 1 }).then((cluster) => (standby = cluster))
  ])
})
afterAll(() => Promise.all([source?.dispose(), standby?.dispose()]), 60_000)

test.each(['first', 'second', 'third'])(
  'the %s failover under load tears no transaction',
  async (name) => {
    const loseSource = () => killBroker(source, 1)
    try {
      const result = await failOverUnderLoad({ name, source: source.bootstrap, standby, loseSource })
      expect(result).toMatchObject({ cut: 'exact', unproven: [], warnings: [] })
    } finally {
      await source.start(1)
      await source.ready(60_000)
    }
  },
  240_000
)
