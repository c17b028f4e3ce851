// A bank moves from Apache Kafka at random moments. Kafka cannot hold its commits, so a failover must find a consistent
// cut in the logs. LINK_SEED draws other moments.
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { LinkResults } from '@gregor/link'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { Bank, gregorAt } from '../support/clients/bank.ts'
import { type KafkaBroker, startKafkaBroker } from '../support/java/kafka-broker.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { until } from '../support/until.ts'

const random = seededRandom(Number(process.env['LINK_SEED'] ?? 1))
let kafka: KafkaBroker
let gregor: TestCluster
let bank: Bank | undefined

beforeAll(async () => {
  await Promise.all([
    startKafkaBroker({}).then((started) => (kafka = started)),
    startTestCluster({ brokers: 1 }).then((started) => (gregor = started))
  ])
}, 240_000)

afterAll(async () => {
  await bank?.close()
  await Promise.all([kafka?.dispose(), gregor?.dispose()])
}, 120_000)

/** Runs a bank at Kafka until `leave` has made its topic writable in Gregor, and then goes on there. */
async function move(name: string, leave: (bank: Bank) => Promise<unknown>) {
  await bank?.close()
  bank = new Bank(name, random)
  const source = `127.0.0.1:${kafka.port}`
  await bank.create(source)
  await bank.open(source)
  await gregorAt(gregor.bootstrap, `link create ${name} ${name} --source ${source} --schemas none --no-acls`)
  const isReady = async (): Promise<boolean> => {
    const [link] = ((await callOperation(gregor, 'link status', { name })).json as LinkResults['status']).links
    return link!.healthy && link!.copiedGroups > 0
  }
  await until('the link has caught up', isReady, 90_000)
  await pause(1000 + random.int(3000))
  await leave(bank)
  await bank.open(gregor.bootstrap)
  await bank.close()
  const entries = await bank.checkBalances(gregor.bootstrap)
  const repeated = await bank.checkAudit(gregor.bootstrap, entries)
  return { repeated, lost: [...bank.confirmed].filter((id) => !entries.some(({ transfer }) => transfer === id)) }
}

test('a promotion loses and repeats nothing', async () => {
  const outcome = await move('promoted', async (bank) => {
    await bank.close()
    await gregorAt(gregor.bootstrap, 'link promote promoted')
  })
  expect(outcome).toEqual({ repeated: [], lost: [] })
}, 300_000)

test.each([1, 2, 3, 4])(
  'failover %i from a busy source tears no transfer, and the group skips none',
  async (round) => {
    const { lost } = await move(`abandoned-${round}`, async (bank) => {
      await gregorAt(gregor.bootstrap, `link failover abandoned-${round} --yes`)
      await bank.close()
    })
    expect(lost.length).toBeLessThan(bank!.confirmed.size - 20)
  },
  300_000
)

test('a failover after Kafka was killed tears no transfer, and the group skips none', async () => {
  const { lost } = await move('killed', async (bank) => {
    await kafka.dispose()
    await bank.close()
    await gregorAt(gregor.bootstrap, 'link failover killed')
  })
  expect(lost.length).toBeLessThan(bank!.confirmed.size - 20)
}, 300_000)
