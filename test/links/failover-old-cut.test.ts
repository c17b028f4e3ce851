import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, expect, test } from '@jest/globals'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'

const clusters: TestCluster[] = []
afterAll(() => Promise.all(clusters.map((cluster) => cluster.dispose())), 60_000)

test('a failover asks before it removes a minute of records, and a compacted topic keeps its values from the cut', async () => {
  const settings = { 'log.cleaner.backoff.ms': '200' }
  clusters.push(...(await Promise.all([startTestCluster({ brokers: 1 }), startTestCluster({ brokers: 1, settings })])))
  const [source, standby] = clusters as [TestCluster, TestCluster]
  const gregor = (line: string) =>
    run(join(repository, 'node_modules/.bin/gregor'), [...line.split(' '), '-b', standby.bootstrap], {
      timeoutMs: 120_000
    })
  const last = async (topic: string) =>
    (await gregor(`consume ${topic} --isolation read_committed`)).stdout.trim().split('\n').at(-1)
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': '500', 'min.cleanable.dirty.ratio': '0.01' }
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
  const topics = [{ topic: 'balances', configEntries }, { topic: 'transfers' }]
  const kafka = kafkaClient(source.bootstrap)
  await withAdmin(kafka, (admin) => admin.createTopics({ topics }))
  await callOperation(standby, 'link create', { name: 'dr', bootstrap: [source.bootstrap] })
  const producer = kafka.producer({ transactionalId: 'bank', maxInFlightRequests: 1 })
  await producer.connect()
  const transfer = async (value: string): Promise<void> => {
    const transaction = await producer.transaction()
    for (const { topic } of topics) await transaction.send({ topic, messages: [{ key: 'account', value }] })
    await transaction.commit()
  }
  await transfer('before')
  await pause(6000)
  await callOperation(standby, 'link pause', { name: 'dr', topics: ['transfers'] })
  for (let count = 1; count <= 32; count++) await Promise.all([transfer(`after-${count}`), pause(2000)])
  await producer.disconnect()
  await killBroker(source, 1)

  expect(await gregor('link failover dr')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/\(32 records\).*balances-0.*--yes.*--allow-torn/s)
  })
  expect((await gregor('link failover dr --allow-torn --dry-run')).stdout).toMatch(/may be torn:\n- balances-0: 3\n/)
  expect(await last('balances')).toBe('after-32')
  const result = JSON.parse((await gregor('link failover dr --yes --json')).stdout) as { lostSeconds: number }
  expect(result).toMatchObject({ removed: [{ topic: 'balances', offset: 3, records: 32 }], unproven: [] })
  expect(result.lostSeconds).toBeGreaterThan(60)
  expect(await Promise.all(['balances', 'transfers', 'balances.diverged'].map(last))).toEqual([
    'before',
    'before',
    'after-32'
  ])
}, 300_000)
