import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { run, type RunResult } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster()
}, 90_000)
afterAll(() => cluster?.dispose(), 60_000)

const gregor = (args: readonly string[], input?: string): Promise<RunResult> =>
  run(bin, args, {
    environment: { GREGOR_BOOTSTRAP: cluster.bootstrap },
    timeoutMs: 60_000,
    ...(input === undefined ? {} : { input })
  })

test('a permanently failed broker can be removed, and only the records that had no other replica are lost', async () => {
  await gregor(['topics', 'create', 'single', '-p', '3', '-r', '1'])
  await gregor(['topics', 'create', 'pair', '-p', '3', '-r', '2'])
  for (const topic of ['single', 'pair']) await gregor(['produce', topic], 'a\nb\nc\n')
  const running = await gregor(['brokers', 'remove', '3', '--accept-loss'])
  expect(running.stderr).toContain('broker 3 is running, so no records need to be lost')
  await killBroker(cluster, 3)
  await until('the controller misses broker 3', async () =>
    (await gregor(['brokers', 'remove', '3'])).stderr.includes('would lose records')
  )

  const refused = await gregor(['brokers', 'remove', '3'])
  expect(refused.stderr).toMatch(
    /without broker 3, 1 partition would lose records: single-\d: all records\. Restart the broker/
  )
  const preview = await gregor(['brokers', 'remove', '3', '--dry-run'])
  expect(preview.stdout).toMatch(
    /^Without broker 3, 1 partition would lose records\. Nothing was changed\.\n- single-\d: all records\n$/
  )
  const removed = await gregor(['brokers', 'remove', '3', '--accept-loss'])
  expect(removed.stdout).toMatch(
    /^Discarded records in 1 partition:\n- single-\d: all records\nBroker 3 was removed from the cluster and the metadata quorum/
  )

  const { topics } = JSON.parse((await gregor(['topics', 'describe', 'single', 'pair', '--json'])).stdout)
  const partitions = topics.flatMap(
    (topic: { partitions: { leader: number; replicas: number[] }[] }) => topic.partitions
  )
  expect(partitions).toHaveLength(6)
  for (const { leader, replicas } of partitions) {
    expect(replicas).toContain(leader)
    expect(replicas).not.toContain(3)
  }
  expect((await gregor(['produce', 'single'], 'd\ne\nf\n')).code).toBe(0)
}, 180_000)
