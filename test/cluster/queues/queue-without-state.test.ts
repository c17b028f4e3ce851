// Runs a queue on one broker that cannot create __share_group_state, because the topic needs three replicas.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { Curl } from '../rest/client.ts'

jest.setTimeout(120_000)

const key = 'share.coordinator.state.topic.replication.factor'
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: { [key]: '3', 'offsets.topic.num.partitions': '1' } })
}, 90_000)
afterAll(() => cluster?.dispose(), 60_000)

const gregor = (line: string) =>
  run(join(repository, 'node_modules/.bin/gregor'), line.split(' '), {
    environment: { GREGOR_BOOTSTRAP: cluster.bootstrap }
  })

test('HTTP, the CLI and the console report which config prevents the creation of the share state topic', async () => {
  const curl = new Curl(cluster)
  const advice = expect.stringContaining(key)
  await curl.createTopic('jobs')
  await curl.post('/v1/topics/jobs', 'a job', 'text/plain')
  const [taken, setup] = await Promise.all([
    curl.post('/v1/queues/jobs/take?topic=jobs&wait=0'),
    gregor('queue setup other')
  ])
  expect(taken).toMatchObject({ status: 503, text: advice })
  expect(setup).toMatchObject({ code: 1, stderr: advice })
  for (const line of ['why --group jobs', 'why jobs-0@0', 'doctor'])
    expect(await gregor(line)).toMatchObject({ code: 1, stdout: advice })
  expect((await curl.get('/console/api/group?id=jobs')).json.share.faults).toEqual([advice])
})
