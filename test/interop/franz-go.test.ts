// Runs franz-go's own share group tests. `scripts/install/interop.sh` builds them if Go is installed.
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { fetchOffsets, kafkaClient } from '../support/clients/kafka.ts'
import { quickShareSettings } from '../support/clients/queues.ts'
import { runOk } from '../support/run.ts'

const tests = fileURLToPath(new URL('../../.tmp/franz-go/kgo.test', import.meta.url))
const describeWithGo = existsSync(tests) ? describe : describe.skip

/** franz-go does not retry AlterShareGroupOffsets if the coordinator of a new cluster is still starting. */
async function waitForCoordinators({ bootstrap }: TestCluster): Promise<void> {
  const admin = kafkaClient(bootstrap).admin()
  await admin.connect()
  try {
    // These ids hash to the three partitions of __consumer_offsets.
    for (const groupId of ['a', 'b', 'c']) await fetchOffsets(admin, groupId, [])
  } finally {
    await admin.disconnect()
  }
}

describeWithGo('franz-go', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    // TestShareGroupETL expects every record to arrive, but its consumers occasionally release one record five times.
    // With the default limit, the broker would have to archive that record (KIP-932).
    cluster = await startTestCluster({ settings: { ...quickShareSettings, 'group.share.delivery.count.limit': '25' } })
    await waitForCoordinators(cluster)
  })
  afterAll(() => cluster?.dispose())

  test.concurrent.each(['TestShareGroupETL', 'TestShareGroupAckOnClose', 'TestShareGroupOffsetsAdmin'])(
    '%s',
    async (name) => {
      const records = process.env['FRANZ_GO_RECORDS'] ?? '20000'
      const environment = { KGO_SEEDS: cluster.bootstrap, KGO_TEST_RECORDS: records, KGO_LOG_LEVEL: 'none' }
      const { stdout } = await runOk(tests, ['-test.run', `^${name}$`, '-test.v'], { environment, timeoutMs: 270_000 })
      // franz-go skips a test if the broker does not support the test's requests, so require an explicit pass.
      expect(stdout).toContain(`--- PASS: ${name} `)
    },
    300_000
  )
})
